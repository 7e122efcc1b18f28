package dev.balsa.bench.curator;

import com.google.common.io.Closer;
import dev.balsa.bench.curator.Client.Claim;
import dev.balsa.bench.curator.Client.Medium;
import dev.balsa.bench.curator.Client.Sender;
import dev.balsa.bench.curator.Client.Task;
import dev.balsa.faults.LocalCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * One measurement of one system. Each load returns the operations per second, and throws if a
 * result is wrong.
 *
 * @param threads the client of each thread
 * @param listener another client than that of the first thread
 * @param name an unused name for the recipe
 * @param scope closes the listeners and caches
 */
record Turn(
    List<Client> threads,
    Client listener,
    String name,
    Duration time,
    ExecutorService pool,
    Closer scope) {
  /** Long enough to observe a second holder, and short compared to a synced write. */
  private static final long HOLD_NANOS = 20_000;

  private static final int THREADS_PER_WRITER = 4;

  /** A read from a cache takes less time than a look at the clock. */
  private static final int CACHED_READS = 1_000;

  @FunctionalInterface
  private interface Setup {
    Task of(Client client, int thread) throws Exception;
  }

  /** Counts the grants to another thread than the previous holder. */
  double handovers(Claim claim) throws Exception {
    var section = new CriticalSection(1);
    double grants = repeat((client, _) -> section.guardedBy(client.claim(claim, name), 1));
    return grants * section.handovers.get() / section.grants.get();
  }

  double grants(Claim claim, int holdersMax) throws Exception {
    var section = new CriticalSection(holdersMax);
    return repeat((client, _) -> section.guardedBy(client.claim(claim, name), 1));
  }

  double readsAndWrites() throws Exception {
    var section = new CriticalSection(threads.size());
    return repeat((client, thread) ->
        thread % THREADS_PER_WRITER == 0
            ? section.guardedBy(client.claim(Claim.WRITE_LOCK, name), threads.size())
            : section.guardedBy(client.claim(Claim.READ_LOCK, name), 1));
  }

  double increments() throws Exception {
    Set<Long> values = ConcurrentHashMap.newKeySet();
    double perSecond =
        repeat((client, _) -> {
          Callable<Long> increment = client.increment(name);
          return () -> check(values.add(increment.call()), "two increments had the same result");
        });
    check(listener.increment(name).call() == values.size() + 1, "the counter has a wrong sum");
    return perSecond;
  }

  /** Sends each number after another client has received the previous one. */
  double deliveries(Medium medium) throws Exception {
    BlockingQueue<Integer> received = new LinkedBlockingQueue<>();
    var sent = new AtomicInteger();
    return repeat((client, _) -> {
      Sender sender = client.sender(medium, name, scope);
      listener.receive(medium, name, received::add, scope);
      return () -> {
        sender.send(sent.incrementAndGet());
        Integer number = received.poll(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        check(number != null && number == sent.get(), "a number was lost or repeated");
      };
    });
  }

  double cachedReads() throws Exception {
    return CACHED_READS
        * repeat((client, _) -> {
          client.sender(Medium.MAP, name, scope).send(1);
          Callable<Integer> read = client.cachedRead(name, scope);
          read.call();
          return () -> {
            for (int i = 0; i < CACHED_READS; i++) {
              check(read.call() == 1, "the cache has a wrong value");
            }
          };
        });
  }

  double putsAndTakes() throws Exception {
    var sent = new AtomicInteger();
    Set<Integer> queued = ConcurrentHashMap.newKeySet();
    return repeat((client, _) -> {
      Sender sender = client.sender(Medium.QUEUE, name, scope);
      Callable<Integer> take = client.take(name);
      return () -> {
        int number = sent.incrementAndGet();
        queued.add(number);
        sender.send(number);
        check(queued.remove(take.call()), "an element was taken twice");
      };
    });
  }

  /** The first thread opens the latch while the others wait for it. */
  double latches() throws Exception {
    return inRounds(round -> {
      Task open = threads.getFirst().closeLatch(round);
      var isOpen = new AtomicBoolean();
      return (client, thread) ->
          () -> {
            if (thread == 0) {
              isOpen.set(true);
              open.run();
            } else {
              client.awaitLatch(round);
              check(isOpen.get(), "a thread passed a closed latch");
            }
          };
    });
  }

  double barriers() throws Exception {
    return inRounds(round -> {
      var inside = new AtomicInteger();
      return (client, _) ->
          () -> {
            client.passBarrier(round, threads.size(), inside::incrementAndGet);
            check(inside.get() == threads.size(), "a party left before all had entered");
          };
    });
  }

  @FunctionalInterface
  private interface Round {
    Setup begin(String name) throws Exception;
  }

  /** Each round has a new name, because a fast party would overtake the others at Curator's. */
  private double inRounds(Round round) throws Exception {
    long start = System.nanoTime();
    int rounds = 0;
    do {
      runAll(tasks(round.begin(name + "-" + rounds++)));
    } while (System.nanoTime() - start < time.toNanos());
    return rounds * 1e9 / (System.nanoTime() - start);
  }

  /** Repeats a task on each thread. The time lasts until the last one has finished. */
  private double repeat(Setup setup) throws Exception {
    List<Task> tasks = tasks(setup);
    var count = new LongAdder();
    long start = System.nanoTime();
    runAll(
        tasks.stream()
            .<Task>map(task ->
                () -> {
                  do {
                    task.run();
                    count.increment();
                  } while (System.nanoTime() - start < time.toNanos());
                })
            .toList());
    return count.sum() * 1e9 / (System.nanoTime() - start);
  }

  private List<Task> tasks(Setup setup) throws Exception {
    List<Task> tasks = new ArrayList<>();
    for (Client client : threads) {
      tasks.add(setup.of(client, tasks.size()));
    }
    return tasks;
  }

  /** Throws at the first failure, for which the other tasks may wait forever. */
  private void runAll(List<Task> tasks) throws Exception {
    var running = new ExecutorCompletionService<Task>(pool);
    for (Task task : tasks) {
      running.submit(() -> {
        task.run();
        return task;
      });
    }
    for (int i = 0; i < tasks.size(); i++) {
      running.take().get();
    }
  }

  private static void check(boolean correct, String fault) {
    if (!correct) {
      throw new IllegalStateException(fault);
    }
  }

  /** Checks that the weights of the threads inside stay within a capacity. */
  private static final class CriticalSection {
    final AtomicLong grants = new AtomicLong();
    final AtomicLong handovers = new AtomicLong();
    private final AtomicLong lastHolder = new AtomicLong();
    private final AtomicInteger free;

    CriticalSection(int capacity) {
      free = new AtomicInteger(capacity);
    }

    Task guardedBy(Callable<Task> claim, int weight) {
      return () -> {
        Task release = claim.call();
        check(free.addAndGet(-weight) >= 0, "too many threads held a claim at the same time");
        grants.incrementAndGet();
        long self = Thread.currentThread().threadId();
        if (lastHolder.getAndSet(self) != self) {
          handovers.incrementAndGet();
        }
        for (long start = System.nanoTime(); System.nanoTime() - start < HOLD_NANOS; ) {
          Thread.onSpinWait();
        }
        free.addAndGet(weight);
        release.run();
      };
    }
  }
}
