package dev.balsa.bench.recipes;

import com.sun.management.OperatingSystemMXBean;
import dev.balsa.Balsa;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

/** Queues up waiters on the members of a cluster, and measures the cost of serving them. */
final class WaitersRunner {
  /** The time without requests after which the waiters are considered to be waiting. */
  private static final Duration QUIET = Duration.ofMillis(50);

  /**
   * The cost per grant.
   *
   * @param requests the requests of all members, including those that join and leave the queue
   * @param cpuMicros the CPU time of the process, including the time to join the queue
   * @param elapsedMicros the time from unblocking the recipe until the last waiter is done
   */
  record Cost(double requests, double cpuMicros, double elapsedMicros) {}

  private final OperatingSystemMXBean system =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
  private final List<? extends Balsa> members;
  private final AtomicLong begun = new AtomicLong();
  private final AtomicLong ended = new AtomicLong();
  private int names;

  /** Waits until the members are ready. */
  WaitersRunner(List<? extends Balsa> members) throws IOException, InterruptedException {
    this.members = members;
    for (Balsa member : members) {
      if (!member.waitUntilReady(Duration.ofMinutes(1))) {
        throw new IOException("the members did not elect a leader within a minute");
      }
      member.observe(operation -> {
        begun.incrementAndGet();
        return failure -> ended.incrementAndGet();
      });
    }
  }

  /** Serves groups of waiters one after another, and returns the average cost. */
  Cost measure(BlockingRecipe recipe, int waiters, int groups) throws Exception {
    long requests = begun.get();
    long cpuNanos = system.getProcessCpuTime();
    long elapsedNanos = 0;
    for (int group = 0; group < groups; group++) {
      elapsedNanos += serve(recipe, "waiters-" + names++, waiters);
    }
    awaitQuiet();
    double grants = (double) waiters * groups;
    return new Cost(
        (begun.get() - requests) / grants,
        (system.getProcessCpuTime() - cpuNanos) / 1e3 / grants,
        elapsedNanos / 1e3 / grants);
  }

  private long serve(BlockingRecipe recipe, String name, int waiters) throws Exception {
    AutoCloseable block = recipe.block(members.getFirst(), name, waiters);
    CountDownLatch started = new CountDownLatch(waiters);
    List<CompletableFuture<Boolean>> all = new ArrayList<>();
    for (int i = 0; i < waiters; i++) {
      Balsa member = members.get(i % members.size());
      int index = i;
      all.add(
          member.async(() -> {
            started.countDown();
            recipe.await(member, name, waiters, index);
            return true;
          }));
    }
    started.await();
    awaitQuiet();
    long startNanos = System.nanoTime();
    block.close();
    for (CompletableFuture<Boolean> waiter : all) {
      waiter.get();
    }
    return System.nanoTime() - startNanos;
  }

  private void awaitQuiet() throws InterruptedException {
    long before;
    do {
      before = ended.get();
      Thread.sleep(QUIET);
    } while (begun.get() != before);
  }
}
