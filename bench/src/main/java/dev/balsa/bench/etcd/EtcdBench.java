package dev.balsa.bench.etcd;

import dev.balsa.bench.PeersTable;
import dev.balsa.bench.etcd.AimTable.Server;
import dev.balsa.bench.memory.LoadClient;
import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs etcd and Balsa in turns under the same load. */
@Command(
    name = "etcd",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Compares 'balsa etcd' with etcd: calls, watches, failover, restart.",
      "The two run in turns as real processes, and both sync each write. Three rounds take a"
          + " quarter of an hour and 12 GB of memory. Nothing else should run on the machine."
          + " docs/performance.md says how to read the table."
    })
public final class EtcdBench implements Callable<Integer> {
  private static final int KILLS = 3;

  /** The heap of the member that is filled: its quota must hold a million keys. */
  private static final String FULL_MEMBER_HEAP = "-Xmx2200m";

  private enum Part {
    CALLS,
    FAILOVER,
    RESTART
  }

  @Spec private CommandSpec spec;

  @Option(
      names = "--etcd",
      paramLabel = "PROGRAM",
      description = "etcd (default: ${DEFAULT-VALUE}).")
  private String etcd = "etcd";

  @Option(
      names = "--balsa",
      paramLabel = "PROGRAM",
      description = "Balsa's launcher (default: ${DEFAULT-VALUE}).")
  private String balsa = System.getProperty("balsa.checkout", ".") + "/balsa";

  @Option(
      names = "--parts",
      paramLabel = "PART",
      split = ",",
      defaultValue = "CALLS,FAILOVER,RESTART",
      description = "What to measure (default: ${DEFAULT-VALUE}).")
  private List<Part> parts = List.of();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "How often each runs (default: ${DEFAULT-VALUE}).")
  private int rounds = 3;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Measured seconds of each load (default: ${DEFAULT-VALUE}).")
  private int seconds = 4;

  @Option(
      names = "--warm-up",
      paramLabel = "N",
      description =
          "Seconds of load on a new cluster that do not count (default: ${DEFAULT-VALUE}).")
  private int warmUpSeconds = 30;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Keys of the member that restarts (default: ${DEFAULT-VALUE}).")
  private int keys = 1_000_000;

  @Option(
      names = "--dir",
      description = "Folder on the disk that counts (default: ${DEFAULT-VALUE}).")
  private Path folder = Path.of(".");

  @Option(names = "--json", description = "One JSON object for each row instead of the table.")
  private boolean json;

  private final AimTable table = new AimTable();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Check.range("--rounds", rounds, 1, 100);
    Check.range("--seconds", seconds, 1, 30);
    Check.range("--warm-up", warmUpSeconds, 1, 120);
    Check.range("--keys", keys, 1, 1_000_000);
    // The clients share the processors with the servers, and cost least on one thread.
    System.setProperty("io.netty.eventLoopThreads", "1");
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    List<Server> order = List.of(Server.values());
    for (int round = 1; round <= rounds; round++) {
      for (Part part : parts) {
        for (Server server : order) {
          spec.commandLine()
              .getErr()
              .printf("round %d of %d: %s of %s%n", round, rounds, part, server);
          measure(part, server);
        }
      }
      order = order.reversed();
    }
    table.lines(json).forEach(spec.commandLine().getOut()::println);
    return 0;
  }

  private void measure(Part part, Server server) throws IOException, InterruptedException {
    ProcessBuilder program =
        server == Server.ETCD ? new ProcessBuilder(etcd) : new ProcessBuilder(balsa, "etcd");
    if (part == Part.RESTART) {
      program
          .environment()
          .merge("BALSA_JAVA_OPTS", FULL_MEMBER_HEAP, (own, heap) -> heap + " " + own);
    }
    try (ServerProcesses cluster =
        new ServerProcesses(program, part == Part.RESTART ? 1 : 3, folder)) {
      switch (part) {
        case CALLS -> calls(cluster, server);
        case FAILOVER -> failover(cluster, server);
        case RESTART -> restart(cluster, server);
      }
    } catch (CompletionException failed) {
      throw new IOException("a call to " + server + " failed: " + failed.getCause(), failed);
    }
  }

  private void warmUp(ServerProcesses cluster) throws IOException, InterruptedException {
    // Six measurements, each with half its time before it.
    Duration time = Duration.ofSeconds(warmUpSeconds).dividedBy(9);
    KvCalls.fill(cluster.connect(cluster.awaitLeader()), KvCalls.KEYS);
    new WatchLoad().run(cluster, 1, time);
    new CallLoad(cluster, client -> KvCalls.get(client, true)).run(64, time);
    for (int clients : List.of(256, 64, 4, 16)) {
      new CallLoad(cluster, client -> KvCalls.mixed(client, 50)).run(clients, time);
    }
  }

  private void calls(ServerProcesses cluster, Server server)
      throws IOException, InterruptedException {
    warmUp(cluster);
    Duration time = Duration.ofSeconds(seconds);
    Function<LoadClient, CompletableFuture<?>> put = client -> KvCalls.put(client, KvCalls.VALUE);
    note(
        server,
        Aim.S8,
        new CallLoad(cluster, client -> KvCalls.get(client, true)).run(64, time).perSecond());
    CallLoad.Result reads =
        new CallLoad(cluster, client -> KvCalls.get(client, false)).run(64, time);
    note(server, Aim.S7, reads.perSecond());
    note(server, Aim.S10, reads.cpuMicros());
    note(
        server,
        Aim.S9,
        new CallLoad(cluster, client -> KvCalls.mixed(client, 95)).run(64, time).perSecond());
    note(server, Aim.S4, new CallLoad(cluster, put).run(1, time).p50Micros());
    CallLoad.Result puts = new CallLoad(cluster, put).run(64, time);
    note(server, Aim.S1, puts.perSecond());
    note(server, Aim.S5, puts.p99Micros());
    note(server, Aim.S6, puts.cpuMicros());
    note(server, Aim.S2, new CallLoad(cluster, put).run(256, time).perSecond());
    note(server, Aim.S14, new WatchLoad().run(cluster, 16, time).perSecond());
    note(server, Aim.S15, new WatchLoad().run(cluster, 1, time).p99Micros());
    Bytes large = LoadClient.value(1024);
    note(
        server,
        Aim.S3,
        new CallLoad(cluster, client -> KvCalls.put(client, large)).run(64, time).perSecond());
  }

  private void failover(ServerProcesses cluster, Server server)
      throws IOException, InterruptedException {
    List<LeaderKill.Result> kills = new ArrayList<>();
    for (int i = 0; i < KILLS; i++) {
      kills.add(new LeaderKill(cluster).run());
    }
    note(
        server,
        Aim.S11,
        PeersTable.median(kills.stream().mapToDouble(kill -> (double) kill.firstMillis())));
    note(
        server,
        Aim.S11B,
        PeersTable.median(kills.stream().mapToDouble(kill -> (double) kill.allMillis())));
  }

  private void restart(ServerProcesses cluster, Server server)
      throws IOException, InterruptedException {
    KvCalls.fill(cluster.connect(cluster.awaitLeader()), keys);
    cluster.disconnect();
    note(server, Aim.S13, cluster.peakMebibytes(0));
    cluster.kill(0);
    long start = System.nanoTime();
    cluster.start(0);
    cluster.awaitLeader();
    note(server, Aim.S12, (System.nanoTime() - start) / 1e6);
    long found = cluster.connect(0).count("1");
    if (found != keys) {
      throw new IOException(server + " has " + found + " of " + keys + " keys after its restart");
    }
  }

  private void note(Server server, Aim aim, double value) {
    table.add(server, aim, value);
    spec.commandLine().getErr().printf(Locale.ROOT, "  %-4s %,10.0f  %s%n", aim, value, aim.title);
  }
}
