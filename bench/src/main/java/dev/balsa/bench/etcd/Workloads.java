package dev.balsa.bench.etcd;

import dev.balsa.bench.etcd.Programs.Server;
import dev.balsa.bench.framework.TemporaryCertificates;
import dev.balsa.core.Check;
import dev.balsa.faults.LocalCluster;
import dev.balsa.net.tls.TlsFiles;
import dev.balsa.net.tls.TlsSockets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import picocli.CommandLine.Option;

/** The part that runs each {@link Workload} in each {@link Variant}, and its options. */
final class Workloads {
  private static final int MEMBERS = 3;

  /** Lists the names for the help. */
  static final class Names implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Workload.ALL.stream().map(Workload::name).distinct().iterator();
    }
  }

  @Option(
      names = "--workloads",
      paramLabel = "NAME",
      split = ",",
      completionCandidates = Names.class,
      description = "Rows of WORKLOADS: ${COMPLETION-CANDIDATES} (default: all).")
  private List<String> names = List.of();

  @Option(
      names = "--variants",
      paramLabel = "VARIANT",
      split = ",",
      defaultValue = "MEMORY,TABLES,SECURE_TABLES",
      description =
          "Clusters of WORKLOADS: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}). Balsa's"
              + " store is on the heap or in tables. A secure cluster has TLS and passwords.")
  private List<Variant> variants = List.of();

  @Option(
      names = "--turn-millis",
      paramLabel = "N",
      description = "Duration of each measurement in WORKLOADS (default: ${DEFAULT-VALUE}).")
  private int turnMillis = 300;

  void validate() {
    Check.range("--turn-millis", turnMillis, 1, 60_000);
    for (String name : names) {
      if (Workload.ALL.stream().noneMatch(workload -> workload.name().equals(name))) {
        throw new IllegalArgumentException(
            "--workloads has '" + name + "'; the names are " + String.join(", ", new Names()));
      }
    }
  }

  void run(
      List<Server> servers,
      int rounds,
      Duration warmUp,
      Path directory,
      Comparison comparison,
      Consumer<String> progress)
      throws IOException, InterruptedException {
    TlsFiles tls = TemporaryCertificates.create(directory.toAbsolutePath()).issue(1);
    SSLContext trust = TlsSockets.context(Objects.requireNonNull(tls.trusted()), null, null);
    for (Variant variant : variants) {
      String part = "WORKLOADS " + variant;
      List<LocalCluster> clusters = new ArrayList<>();
      Map<Server, Store> stores = new HashMap<>();
      try {
        for (Server server : servers) {
          progress.accept(part + ": preparing " + server.name());
          Path data = directory.resolve(variant + "-" + clusters.size());
          LocalCluster cluster = LocalCluster.create(MEMBERS, variant.command(server, tls), data);
          clusters.add(cluster);
          cluster.startAll();
          progress.accept("  process IDs: " + KvLoad.processes(cluster));
          Store store = new Store(cluster, server, variant, trust);
          stores.put(server, store);
          store.fill();
          warmUp(store, warmUp.dividedBy(server.isEtcd() ? 5 : 1));
        }
        for (int round = 1; round <= rounds; round++) {
          for (Server server : round % 2 == 1 ? servers : servers.reversed()) {
            progress.accept("%s: round %d of %d, %s".formatted(part, round, rounds, server.name()));
            Store store = Objects.requireNonNull(stores.get(server));
            store.beginRound();
            for (Workload workload : selected()) {
              var measured = workload.measure(store, Duration.ofMillis(turnMillis));
              comparison.add(part, workload.metric(), server.name(), round, measured);
            }
          }
        }
      } finally {
        stores.values().forEach(Store::close);
        clusters.forEach(LocalCluster::close);
      }
    }
  }

  /** Runs all selected workloads several times, so that the JVMs compile for their mix. */
  private void warmUp(Store store, Duration duration) throws IOException, InterruptedException {
    store.beginRound();
    Duration turn =
        Duration.ofMillis(Math.min(turnMillis, duration.toMillis() / 4 / selected().size()));
    for (long end = System.nanoTime() + duration.toNanos(); System.nanoTime() - end < 0; ) {
      for (Workload workload : selected()) {
        workload.measure(store, turn);
      }
    }
  }

  private List<Workload> selected() {
    return Workload.ALL.stream()
        .filter(workload -> names.isEmpty() || names.contains(workload.name()))
        .toList();
  }
}
