package dev.balsa.bench.jraft;

import dev.balsa.bench.framework.InProcessCluster;
import dev.balsa.bench.library.ClusterBench;
import dev.balsa.bench.library.LibraryMember;
import java.nio.file.Path;
import picocli.CommandLine.Command;

/** Measures SOFAJRaft. */
@Command(name = "jraft", description = "Runs the 'bin/bench library' workload against SOFAJRaft.")
public final class JraftBench extends ClusterBench {
  /** Runs the benchmark and exits, even if the library leaves threads running. */
  public static void main(String[] args) {
    System.exit(commandLine(new JraftBench()).execute(args));
  }

  @Override
  protected InProcessCluster.Starter<LibraryMember> starter(Path directory) {
    return JraftMember::start;
  }
}
