package dev.balsa.bench.etcd;

import dev.balsa.bench.memory.LoadClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Clients of the leader that each keep one call outstanding. One failed call fails the measurement.
 */
final class CallLoad {
  private static final int CONNECTIONS_MAX = 16;

  /** Rate, latency and the CPU time of all members, for each recorded call or event. */
  record Result(double perSecond, double p50Micros, double p99Micros, double cpuMicros) {}

  private final ServerProcesses cluster;
  private final Function<LoadClient, CompletableFuture<?>> call;
  private final Recorder callNanos = new Recorder(3);
  private final LongAdder calls = new LongAdder();
  private volatile boolean running = true;

  CallLoad(ServerProcesses cluster, Function<LoadClient, CompletableFuture<?>> call) {
    this.cluster = cluster;
    this.call = call;
  }

  /** Measures the calls. */
  Result run(int clients, Duration time) throws IOException, InterruptedException {
    try {
      return run(clients, time, callNanos);
    } finally {
      cluster.disconnect();
    }
  }

  /** Measures the latencies of a recorder, after half the time again that does not count. */
  Result run(int clients, Duration time, Recorder nanos) throws IOException, InterruptedException {
    int leader = cluster.awaitLeader();
    List<LoadClient> connections =
        Stream.generate(() -> cluster.connect(leader))
            .limit(Math.min(clients, CONNECTIONS_MAX))
            .toList();
    List<CompletableFuture<Boolean>> ends = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      ends.add(new CompletableFuture<>());
      next(connections.get(i % connections.size()), ends.getLast());
    }
    Thread.sleep(time.dividedBy(2));
    long cpuBefore = cluster.cpuNanos();
    long start = System.nanoTime();
    nanos.reset();
    Thread.sleep(time);
    Histogram seen = nanos.getIntervalHistogram();
    long elapsed = System.nanoTime() - start;
    long cpu = cluster.cpuNanos() - cpuBefore;
    running = false;
    ends.forEach(end -> end.orTimeout(1, TimeUnit.MINUTES).join());
    long count = seen.getTotalCount();
    if (count == 0) {
      throw new IOException("nothing was answered in " + time.toMillis() + " ms; raise --seconds");
    }
    return new Result(
        count * 1e9 / elapsed,
        seen.getValueAtPercentile(50) / 1e3,
        seen.getValueAtPercentile(99) / 1e3,
        cpu / 1e3 / count);
  }

  /** All answered calls, also those that were not measured. */
  long calls() {
    return calls.sum();
  }

  private void next(LoadClient connection, CompletableFuture<Boolean> end) {
    if (!running) {
      end.complete(true);
      return;
    }
    long start = System.nanoTime();
    var _ =
        call.apply(connection)
            .whenComplete((answer, failure) -> {
              if (failure != null) {
                end.completeExceptionally(failure);
                return;
              }
              callNanos.recordValue(System.nanoTime() - start);
              calls.increment();
              next(connection, end);
            });
  }
}
