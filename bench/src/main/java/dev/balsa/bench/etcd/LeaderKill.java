package dev.balsa.bench.etcd;

import dev.balsa.bench.memory.LoadClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Kills the leader under load. Only puts that were sent after its end count. */
final class LeaderKill {
  private static final int CLIENTS = 16;
  private static final int LOAD_MILLIS = 1000;
  private static final int PROBE_MILLIS = 5;
  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  /**
   * The times since the kill.
   *
   * @param firstMillis until a put succeeds, of which each survivor gets one every 5 ms
   * @param allMillis until all 16 clients have written; they give a put a second, then try the next
   *     member
   */
  record Result(long firstMillis, long allMillis) {}

  private final ServerProcesses cluster;
  private final List<LoadClient> members;
  private final CountDownLatch writing = new CountDownLatch(CLIENTS);
  private final AtomicLong lastNanos = new AtomicLong();
  private volatile boolean killed;

  LeaderKill(ServerProcesses cluster) {
    this.cluster = cluster;
    this.members = IntStream.range(0, cluster.size()).mapToObj(cluster::connect).toList();
  }

  /** Measures once, and starts the member again. */
  Result run() throws IOException, InterruptedException {
    int leader = cluster.awaitLeader();
    for (int i = 0; i < CLIENTS; i++) {
      write(leader);
    }
    Thread.sleep(LOAD_MILLIS);
    long start = System.nanoTime();
    cluster.kill(leader);
    killed = true;
    CompletableFuture<Long> first = new CompletableFuture<Long>().orTimeout(1, TimeUnit.MINUTES);
    while (!first.isDone()) {
      for (int i = 1; i < members.size(); i++) {
        var _ = put(leader + i, 3).thenRun(() -> first.complete(LoadClient.millisSince(start)));
      }
      Thread.sleep(PROBE_MILLIS);
    }
    if (!writing.await(1, TimeUnit.MINUTES)) {
      throw new IOException("clients cannot write a minute after the leader was killed");
    }
    cluster.disconnect();
    cluster.start(leader);
    return new Result(first.join(), TimeUnit.NANOSECONDS.toMillis(lastNanos.get() - start));
  }

  private void write(int member) {
    boolean counts = killed;
    var _ =
        put(member, 1)
            .whenComplete((answer, failure) -> {
              if (failure != null) {
                AFTER_PAUSE.execute(() -> write(member + 1));
              } else if (counts) {
                lastNanos.set(System.nanoTime());
                writing.countDown();
              } else {
                write(member);
              }
            });
  }

  private CompletableFuture<?> put(int member, int seconds) {
    return KvCalls.put(
        members.get(member % members.size()),
        KvCalls.key(0),
        KvCalls.VALUE,
        Duration.ofSeconds(seconds));
  }
}
