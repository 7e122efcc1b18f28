package dev.balsa.bench.curator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Threads that contend for one lock or one counter. A wrong result fails the measurement. */
enum Workload {
  /** Counts the grants to another thread than the previous holder. */
  LOCK("lock handovers, three clients") {
    @Override
    double measure(List<Client> clients, int threads, String name, Duration time) throws Exception {
      var holders = new AtomicInteger();
      var overlapped = new AtomicBoolean();
      var lastHolder = new AtomicLong();
      var handovers = new AtomicLong();
      Runnable criticalSection =
          () -> {
            if (holders.incrementAndGet() > 1) {
              overlapped.set(true);
            }
            long self = Thread.currentThread().threadId();
            if (lastHolder.getAndSet(self) != self) {
              handovers.incrementAndGet();
            }
            for (long start = System.nanoTime(); System.nanoTime() - start < HOLD_NANOS; ) {
              Thread.onSpinWait();
            }
            holders.decrementAndGet();
          };
      double seconds = repeat(clients, threads, time, each -> each.locked(name, criticalSection));
      if (overlapped.get()) {
        throw new IllegalStateException("two threads held the lock at the same time");
      }
      return handovers.get() / seconds;
    }
  },

  /** The same number of threads in one client. */
  LOCK_IN_ONE_CLIENT("lock handovers, one client") {
    @Override
    double measure(List<Client> clients, int threads, String name, Duration time) throws Exception {
      return LOCK.measure(clients.subList(0, 1), threads * clients.size(), name, time);
    }
  },

  /** Clients that have only one waiter each, like single-threaded processes. */
  LOCK_OF_SINGLE_THREADS("lock handovers, one thread in each client") {
    @Override
    double measure(List<Client> clients, int threads, String name, Duration time) throws Exception {
      return LOCK.measure(clients, 1, name, time);
    }
  },

  /** The common case: no other thread wants the lock. */
  UNCONTENDED_LOCK("uncontended lock and unlock, one thread") {
    @Override
    double measure(List<Client> clients, int threads, String name, Duration time) throws Exception {
      var grants = new AtomicLong();
      double seconds =
          repeat(
              clients.subList(0, 1), 1, time, each -> each.locked(name, grants::incrementAndGet));
      return grants.get() / seconds;
    }
  },

  /** Checks that the increments return each number from 1 to their count exactly once. */
  COUNTER("counter increments") {
    @Override
    double measure(List<Client> clients, int threads, String name, Duration time) throws Exception {
      var values = new BitSet();
      var count = new AtomicLong();
      double seconds =
          repeat(
              clients,
              threads,
              time,
              client -> {
                Callable<Long> increment = client.increment(name);
                return () -> {
                  int value = Math.toIntExact(increment.call());
                  synchronized (values) {
                    values.set(value);
                  }
                  return count.incrementAndGet();
                };
              });
      long stored = clients.getFirst().increment(name).call() - 1;
      if (stored != count.get() || values.nextClearBit(1) != stored + 1) {
        throw new IllegalStateException(
            "%d increments returned %d distinct values, and the counter is %d"
                .formatted(count.get(), values.cardinality(), stored));
      }
      return count.get() / seconds;
    }
  };

  /** Long enough to observe a second holder, and short compared to a synced write. */
  private static final long HOLD_NANOS = 20_000;

  final String title;

  Workload(String title) {
    this.title = title;
  }

  /**
   * Returns the operations per second.
   *
   * @param threads the number of threads of each client
   * @param name an unused name for the lock or the counter
   */
  abstract double measure(List<Client> clients, int threads, String name, Duration time)
      throws Exception;

  /** Repeats a task on each thread, and returns the seconds until the last one has finished. */
  private static double repeat(
      List<Client> clients, int threads, Duration time, Function<Client, Callable<?>> tasks)
      throws InterruptedException, ExecutionException {
    long start = System.nanoTime();
    try (var pool = Executors.newCachedThreadPool()) {
      List<Future<?>> running = new ArrayList<>();
      for (int i = 0; i < threads * clients.size(); i++) {
        Callable<?> task = tasks.apply(clients.get(i % clients.size()));
        running.add(
            pool.submit(() -> {
              while (System.nanoTime() - start < time.toNanos()) {
                task.call();
              }
              return task;
            }));
      }
      for (Future<?> each : running) {
        each.get();
      }
      return (System.nanoTime() - start) / 1e9;
    }
  }
}
