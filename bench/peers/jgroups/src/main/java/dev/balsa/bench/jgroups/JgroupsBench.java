package dev.balsa.bench.jgroups;

import dev.balsa.bench.ClusterBench;
import dev.balsa.bench.LibraryCluster;
import java.nio.file.Path;
import picocli.CommandLine.Command;

/** Measures JGroups-raft. */
@Command(
    name = "jgroups",
    mixinStandardHelpOptions = true,
    description = "Measures JGroups-raft as 'bin/bench library' measures Balsa.")
public final class JgroupsBench extends ClusterBench {
  /** Measures in this process. */
  public static void main(String[] arguments) {
    run(new JgroupsBench(), arguments);
  }

  @Override
  protected LibraryCluster start(Path data, int count) throws Exception {
    return JgroupsCluster.start(data, count);
  }
}
