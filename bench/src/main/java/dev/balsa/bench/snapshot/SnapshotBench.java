package dev.balsa.bench.snapshot;

import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.InProcessCluster;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.bench.framework.Measurement;
import dev.balsa.bench.framework.Row;
import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.core.Event;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.member.MemberSettings;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.SnapshotLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how much snapshots of a large store delay writes, and how fast a member restarts. */
@Command(
    name = "snapshot",
    description = {
      "Measures the effect of snapshots on writes, and a member's restart time.",
      "Writes at a fixed rate, first without snapshots and then with back-to-back "
          + "snapshots. The members"
          + " and the client share this process. bin/bench gives it a 6 GB heap to keep garbage"
          + " collection out of the measurement.",
      "Exits with status 1 if the p99 latency more than doubles or the restart takes more than 5 s."
    })
public final class SnapshotBench extends Benchmark {
  private static final double MAX_P99_RATIO = 2;
  private static final double MAX_RESTART_SECONDS = 5;
  private static final long NEVER_BYTES = 1L << 40;
  private static final int FILL_ATTEMPTS = 10;

  @Option(
      names = "--members",
      description = "Number of members, 1 to 9 (default: ${DEFAULT-VALUE}).")
  private int members = 3;

  @Option(
      names = "--keys",
      description = "Number of keys in the store, 1000 to 5000000 (default: ${DEFAULT-VALUE}).")
  private int keys = 1_000_000;

  @Option(
      names = "--bytes",
      description = "Value size in bytes, 8 to 1024 (default: ${DEFAULT-VALUE}).")
  private int bytes = 64;

  @Option(
      names = "--rate",
      description = "Writes per second, 1 to 100000 (default: ${DEFAULT-VALUE}).")
  private int rate = 1000;

  @Option(
      names = "--every",
      description =
          "Amount of command data between snapshots, in bytes (default: ${DEFAULT-VALUE}).")
  private long everyBytes = 65_536;

  @Option(
      names = "--seconds",
      description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
  private double seconds = 20;

  @Option(
      names = "--warm-up",
      description = "Warm-up time in seconds before each measurement (default: ${DEFAULT-VALUE}).")
  private double warmUpSeconds = 5;

  /** Only member 1's snapshots count, because every member takes each one. */
  private final AtomicLong snapshots = new AtomicLong();

  private final AtomicLong written = new AtomicLong();

  @Override
  protected boolean run(Path directory) throws Exception {
    Check.range("--members", members, 1, 9);
    Check.range("--keys", keys, 1_000, 5_000_000);
    Check.range("--bytes", bytes, 8, 1024);
    Check.range("--rate", rate, 1, 100_000);
    try (var cluster =
        InProcessCluster.start(members, directory, starter(SnapshotLimits.DEFAULT))) {
      fill(awaitLeader(cluster));
      progress("writing without snapshots");
      cluster.restartAll(starter(SnapshotLimits.DEFAULT.withLog(NEVER_BYTES, 0)));
      Measurement without = measure(awaitLeader(cluster));
      progress("writing during snapshots");
      cluster.restartAll(starter(SnapshotLimits.DEFAULT.withLog(everyBytes, 0)));
      EmbeddedMember leader = awaitLeader(cluster);
      snapshots.set(0);
      Measurement during = measure(leader);
      long taken = snapshots.get();
      progress("restarting a member");
      double restart = restartSeconds(cluster);

      double ratio = during.micros(99) / without.micros(99);
      boolean passed = ratio <= MAX_P99_RATIO && restart <= MAX_RESTART_SECONDS;
      Row row = new Row().add("keys", "keys", keys).add("writesPerSecond", "writes/s", rate);
      addLatencies(row, "Without", " without snapshots, µs", without);
      addLatencies(row, "During", " during snapshots, µs", during);
      row.add("p99Ratio", "p99 ratio (at most 2)", ratio, 2)
          .add("snapshots", "snapshots", taken)
          .add("restartSeconds", "restart, s (at most 5)", restart, 2)
          .add("good", "passed", passed);
      printTransposed(List.of(row));
      return passed;
    }
  }

  private static void addLatencies(Row row, String key, String heading, Measurement measured) {
    row.add("p50Micros" + key, "p50" + heading, measured.micros(50), 0)
        .add("p99Micros" + key, "p99" + heading, measured.micros(99), 0)
        .add("p999Micros" + key, "p99.9" + heading, measured.micros(99.9), 0);
  }

  private InProcessCluster.Starter<EmbeddedMember> starter(SnapshotLimits limits) {
    return config ->
        MemberConfig.at(config.hostPorts())
            .directory(config.directory())
            .settings(MemberSettings.DEFAULT.with(limits))
            .observer(event -> {
              if (config.id() == 1 && event instanceof NodeEvent.TurnEnded turn) {
                snapshots.addAndGet(
                    turn.events().stream().filter(Event.SnapshotTaken.class::isInstance).count());
              }
            })
            .start(config.id());
  }

  private static EmbeddedMember awaitLeader(InProcessCluster<EmbeddedMember> cluster)
      throws IOException, InterruptedException {
    return awaitReady(cluster.awaitLeader(EmbeddedMember::isLeader));
  }

  private static EmbeddedMember awaitReady(EmbeddedMember member)
      throws IOException, InterruptedException {
    if (!member.waitUntilReady(Duration.ofMinutes(2))) {
      throw new IOException("member " + member.self().id() + " is not ready after two minutes");
    }
    return member;
  }

  private void fill(EmbeddedMember leader) {
    LoadGenerator.sendAll(
        keys,
        1024,
        key -> {
          if (key % (1 << 16) == 0) {
            progress("wrote " + key + " of " + keys + " keys");
          }
          return putWithRetries(leader, key, FILL_ATTEMPTS);
        });
  }

  /** Filling a large store can cost the leader its leadership on a busy machine. */
  private CompletableFuture<Void> putWithRetries(EmbeddedMember member, int key, int attempts) {
    CompletableFuture<Void> put = put(member, key);
    return attempts == 1
        ? put
        : put.exceptionallyComposeAsync(_ -> putWithRetries(member, key, attempts - 1));
  }

  private CompletableFuture<Void> put(EmbeddedMember member, long key) {
    Bytes name = Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(key).array());
    Bytes value = Bytes.wrap(ByteBuffer.allocate(bytes).putLong(written.getAndIncrement()).array());
    return member
        .raftNode()
        .propose(Commands.encode(PutRequest.of(name, value), StoreLimits.DEFAULT))
        .thenRun(() -> {});
  }

  private Measurement measure(EmbeddedMember leader) throws IOException, InterruptedException {
    // Scattered keys make a snapshot in progress copy tree nodes, as it does in real use.
    try (LoadGenerator load =
        LoadGenerator.openLoop(rate, number -> put(leader, number * 7919L % keys))) {
      Thread.sleep(ofSeconds(warmUpSeconds));
      Measurement measured = load.measure(ofSeconds(seconds));
      load.requireSuccess();
      return measured;
    }
  }

  /** Restarts a follower, or the only member, and returns the time until it serves a read. */
  private double restartSeconds(InProcessCluster<EmbeddedMember> cluster) throws Exception {
    EmbeddedMember member =
        cluster.members().stream()
            .filter(each -> !each.isLeader())
            .findFirst()
            .orElse(cluster.members().getFirst());
    member.close();
    long start = System.nanoTime();
    EmbeddedMember restarted = awaitReady(cluster.restart(member, starter(SnapshotLimits.DEFAULT)));
    double elapsed = (System.nanoTime() - start) / 1e9;
    long found = restarted.store().keyCount();
    if (found < keys) {
      throw new IOException("the member has " + found + " of " + keys + " keys after its restart");
    }
    return elapsed;
  }
}
