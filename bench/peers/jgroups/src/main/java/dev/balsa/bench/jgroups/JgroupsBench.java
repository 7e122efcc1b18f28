package dev.balsa.bench.jgroups;

import dev.balsa.bench.framework.InProcessCluster;
import dev.balsa.bench.library.ClusterBench;
import dev.balsa.bench.library.LibraryMember;
import java.nio.file.Path;
import picocli.CommandLine.Command;

/** Measures JGroups-raft. */
@Command(
    name = "jgroups",
    description = "Runs the 'bin/bench library' workload against JGroups-raft.")
public final class JgroupsBench extends ClusterBench {
  /** Runs the benchmark and exits, even if the library leaves threads running. */
  public static void main(String[] args) {
    System.exit(commandLine(new JgroupsBench()).execute(args));
  }

  @Override
  protected InProcessCluster.Starter<LibraryMember> starter(Path directory) {
    return JgroupsMember::start;
  }
}
