package dev.balsa.bench.far;

import dev.balsa.bench.far.Result.Traffic;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.bench.framework.Measurement;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Runs the scenarios on one cluster. Not thread-safe. */
final class Loads {
  private static final int SMALL_BYTES = 256;
  private static final int READERS = 32;
  private static final int READS_PER_SECOND_MAX = 8000;

  /** Large enough that the log starts a segment every second, and a snapshot every few seconds. */
  private static final int TAIL_BYTES = 1024;

  private static final int TAIL_OUTSTANDING = 256;
  private static final int LARGE_BYTES = 64 << 10;
  private static final int FULL_LINK_OUTSTANDING = (8 << 20) / LARGE_BYTES;
  private static final int MISSED_PUTS = Math.ceilDiv(130_000_000, LARGE_BYTES);

  /** Lets the leader finish the snapshot that the missed writes have started. */
  private static final Duration DOWNTIME_AFTER_WRITES = Duration.ofSeconds(3);

  /** A p99 needs more samples than a median, and the tail needs several snapshots. */
  private static final int P99_DURATION_FACTOR = 4;

  private static final int KEYS = 1024;
  private static final double TIMEOUT_SECONDS = 120;

  private final Cluster cluster;
  private final Environment environment;
  private final Duration duration;
  private int leader;

  private record Run(Measurement measured, Traffic traffic, double seconds, String problem) {
    double millis(double percentile) {
      return measured.micros(percentile) / 1e3;
    }

    Result result(Figure figure, double value, double limit) {
      return new Result(figure, value, limit, Double.NaN, traffic, "", problem);
    }
  }

  /** Waits for a leader. */
  Loads(Cluster cluster, Environment environment, Duration duration)
      throws IOException, InterruptedException {
    this.cluster = cluster;
    this.environment = environment;
    this.duration = duration;
    this.leader = cluster.awaitLeader();
  }

  /** Writes and reads at every member without delays, so that the JVMs compile those paths. */
  void warmUp(Duration time) throws IOException, InterruptedException {
    environment.set(Conditions.LOCAL);
    IntFunction<CompletableFuture<?>> request =
        client -> {
          int member = client % Cluster.SIZE + 1;
          return put(member, SMALL_BYTES).thenCompose(_ -> cluster.read(member, 0));
        };
    createKey();
    try (var _ = LoadGenerator.closedLoop(2 * Cluster.SIZE, request)) {
      Thread.sleep(time);
    }
  }

  /** Writes the key that is read. A retry is harmless, and an election may still be under way. */
  private void createKey() throws IOException, InterruptedException {
    retry(() -> cluster.put(leader, 0, SMALL_BYTES), TIMEOUT_SECONDS, "the first write");
  }

  List<Result> run(Scenario scenario, Calibration limits) throws Exception {
    leader = cluster.awaitLeader();
    environment.set(limits.conditions());
    try {
      return switch (scenario) {
        case PUT -> puts(limits);
        case READ -> reads(limits);
        case SLOW_SYNCS -> List.of(slowSyncs(limits));
        case TAIL -> List.of(tail(limits));
        case FULL_LINK -> List.of(fullLink(limits));
        case CATCH_UP -> List.of(catchUp(limits));
      };
    } finally {
      environment.set(Conditions.LOCAL);
    }
  }

  private List<Result> puts(Calibration limits) throws IOException, InterruptedException {
    Run atFollower = write(follower(), 1, SMALL_BYTES, duration);
    Run atLeader = write(leader, 1, SMALL_BYTES, duration);
    return List.of(
        atFollower.result(Figure.FOLLOWER_PUT, atFollower.millis(50), limits.writeMillis()),
        atLeader.result(Figure.LEADER_PUT, atLeader.millis(50), limits.writeMillis()));
  }

  private List<Result> reads(Calibration limits) throws IOException, InterruptedException {
    double limit = limits.readMillis();
    int follower = follower();
    Run run =
        measure(() -> LoadGenerator.closedLoop(1, _ -> cluster.read(follower, 0)), 0, duration);
    // In a closed loop, the readers would fall into step and share one round of confirmations.
    int perSecond = Math.clamp(Math.round(READERS * 1e3 / limit), 1, READS_PER_SECOND_MAX);
    int member = leader;
    Run many =
        measure(() -> LoadGenerator.openLoop(perSecond, _ -> cluster.read(member, 0)), 0, duration);
    return List.of(
        run.result(Figure.FOLLOWER_READ, run.millis(50), limit),
        many.result(Figure.LEADER_READS, many.millis(90), limit));
  }

  private Result slowSyncs(Calibration limits) throws IOException, InterruptedException {
    Run run = write(leader, 1, SMALL_BYTES, duration.multipliedBy(P99_DURATION_FACTOR));
    double p99 = run.millis(99);
    double slow = limits.conditions().slowSyncs().time().toNanos() / 1e6;
    String ratio = slow > 0 ? format("%.2f x slow sync; ", p99 / slow) : "";
    String note = ratio + format("p50 %.1f ms", run.millis(50));
    return new Result(
        Figure.SLOW_SYNCS, p99, limits.writeMillis(), slow, run.traffic, note, run.problem);
  }

  private Result tail(Calibration limits) throws IOException, InterruptedException {
    int member = leader;
    long before = cluster.snapshotsTaken(member);
    Run run =
        write(member, TAIL_OUTSTANDING, TAIL_BYTES, duration.multipliedBy(P99_DURATION_FACTOR));
    long snapshots = cluster.snapshotsTaken(member) - before;
    double p50 = run.millis(50);
    double p99 = run.millis(99);
    String note = format("%.2f x p50 of %.1f ms; snapshots: %d", p99 / p50, p50, snapshots);
    String problem = snapshots == 0 ? "too short for a snapshot" : run.problem;
    return new Result(Figure.TAIL, p99, limits.writeMillis(), p50, run.traffic, note, problem);
  }

  /** Measures from an idle link to the last response, so that no buffer can inflate the rate. */
  private Result fullLink(Calibration limits) throws IOException, InterruptedException {
    Run run = write(leader, FULL_LINK_OUTSTANDING, LARGE_BYTES, duration.multipliedBy(2));
    double rate = run.traffic.succeeded() * LARGE_BYTES / 1e6 / run.seconds;
    return run.result(Figure.FULL_LINK, rate, limits.megabytesPerSecond());
  }

  /** Measures from when a follower listens again until it returns the last key that it missed. */
  private Result catchUp(Calibration limits) throws Exception {
    int follower = follower();
    environment.set(Conditions.LOCAL);
    cluster.stop(follower);
    LoadGenerator.sendAll(MISSED_PUTS, 16, key -> cluster.put(leader, key, LARGE_BYTES));
    environment.set(limits.conditions());
    Thread.sleep(DOWNTIME_AFTER_WRITES);

    long missed = (long) MISSED_PUTS * LARGE_BYTES;
    double limit = limits.readMillis() / 1e3 + missed / 1e6 / limits.megabytesPerSecond();
    long wireBefore = environment.wireBytes();
    long launched = System.nanoTime();
    cluster.start(follower);
    long listening = System.nanoTime();
    double timeoutSeconds = TIMEOUT_SECONDS + 4 * limit;
    retry(() -> cluster.read(follower, MISSED_PUTS - 1), timeoutSeconds, "the catch-up");
    double seconds = (System.nanoTime() - listening) / 1e9;

    Traffic traffic = new Traffic(MISSED_PUTS, 0, environment.wireBytes() - wireBefore, missed);
    String source = cluster.receivedSnapshot(follower) ? "a snapshot" : "the log";
    String note = format("from %s, after a start of %.1f s", source, (listening - launched) / 1e9);
    return new Result(Figure.CATCH_UP, seconds, limit, Double.NaN, traffic, note, leaderChange());
  }

  private static void retry(
      Supplier<CompletableFuture<?>> request, double timeoutSeconds, String description)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (true) {
      try {
        request.get().get();
        return;
      } catch (ExecutionException e) {
        if ((System.nanoTime() - start) / 1e9 > timeoutSeconds) {
          throw new IOException(description + " did not complete: " + e.getCause(), e);
        }
        Thread.sleep(10);
      }
    }
  }

  private Run write(int member, int outstanding, int bytes, Duration time)
      throws IOException, InterruptedException {
    return measure(
        () -> LoadGenerator.closedLoop(outstanding, _ -> put(member, bytes)), bytes, time);
  }

  private CompletableFuture<?> put(int member, int bytes) {
    return cluster.put(member, ThreadLocalRandom.current().nextInt(1, KEYS), bytes);
  }

  private Run measure(Supplier<LoadGenerator> starter, int bytes, Duration time)
      throws IOException, InterruptedException {
    long wireBefore = environment.wireBytes();
    long start = System.nanoTime();
    LoadGenerator load = starter.get();
    Measurement measured;
    try (load) {
      measured = load.measure(time);
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    long wire = environment.wireBytes() - wireBefore;
    long useful = load.succeeded() * bytes * (Cluster.SIZE - 1);
    Traffic traffic = new Traffic(load.succeeded(), load.failed(), wire, useful);
    return new Run(measured, traffic, seconds, leaderChange());
  }

  private String leaderChange() throws IOException, InterruptedException {
    int before = leader;
    // With a round trip above the election timeout, no leader would ever be elected.
    Conditions conditions = environment.conditions();
    environment.set(Conditions.LOCAL);
    leader = cluster.awaitLeader();
    environment.set(conditions);
    return leader == before ? "" : "the leader changed";
  }

  private int follower() {
    return leader % Cluster.SIZE + 1;
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not a dependency.
  private static String format(String template, Object... arguments) {
    return String.format(Locale.ROOT, template, arguments);
  }
}
