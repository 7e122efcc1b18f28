package dev.balsa.bench.library;

import dev.balsa.bench.framework.InProcessCluster;
import dev.balsa.net.Security;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures Balsa as a library: members and clients in one process, durable writes, one leader. */
@Command(
    name = "library",
    description = {
      "Measures throughput, latency and CPU time of durable writes.",
      "Members and clients run in this process, so compare only results from the same machine. On"
          + " Linux, --json also reports peak memory usage, and samples context switches and "
          + "system calls for an additional second."
    })
public final class LibraryBench extends ClusterBench {
  @Option(names = "--tls", description = "Use TLS between members, with temporary certificates.")
  private boolean tls;

  @Override
  protected InProcessCluster.Starter<LibraryMember> starter(Path directory) throws IOException {
    if (!tls) {
      return config -> BalsaMember.start(config, new Security.LoopbackOnly());
    }
    TemporaryCertificates certificates =
        TemporaryCertificates.create(directory.resolve("certificates"));
    return config -> BalsaMember.start(config, certificates.issue(config.id()));
  }
}
