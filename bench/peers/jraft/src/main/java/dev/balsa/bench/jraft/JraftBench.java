package dev.balsa.bench.jraft;

import dev.balsa.bench.ClusterBench;
import dev.balsa.bench.LibraryCluster;
import java.nio.file.Path;
import picocli.CommandLine.Command;

/** Measures SOFAJRaft. */
@Command(
    name = "jraft",
    mixinStandardHelpOptions = true,
    description = "Measures SOFAJRaft as 'bin/bench library' measures Balsa.")
public final class JraftBench extends ClusterBench {
  /** Measures in this process. */
  public static void main(String[] arguments) {
    run(new JraftBench(), arguments);
  }

  @Override
  protected LibraryCluster start(Path data, int count) throws Exception {
    return JraftCluster.start(data, count);
  }
}
