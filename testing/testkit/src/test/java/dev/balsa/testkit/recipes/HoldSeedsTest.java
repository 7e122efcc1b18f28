package dev.balsa.testkit.recipes;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.BalsaMember;
import dev.balsa.exception.BalsaException;
import dev.balsa.kv.history.Change;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.DistributedLock;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.DistributedReadWriteLock;
import dev.balsa.recipes.DistributedSemaphore;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.QuickTest;
import dev.balsa.testkit.RecipeRun;
import dev.balsa.testkit.RecipeRun.Program;
import dev.balsa.testkit.SeededClusters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the invariants of the recipes that rely on the member's lease. */
@FaultsTest
class HoldSeedsTest {
  /**
   * All holds of one name. A lost hold is never regained, so a check per grant finds any overlap.
   */
  private static final class Holders {
    private record Held(Program program, Hold hold, int permits) {}

    private final List<Held> all = new ArrayList<>();
    private final int capacity;

    Holders(int capacity) {
      this.capacity = capacity;
    }

    void add(Program program, Hold hold, int permits) {
      List<Held> held =
          all.stream().filter(each -> each.program.isAlive() && each.hold.isHeld()).toList();
      assertThat(permits + held.stream().mapToInt(Held::permits).sum())
          .as("holders exclude each other")
          .isLessThanOrEqualTo(capacity);
      assertThat(all)
          .as("tokens increase")
          .allMatch(each -> each.permits + permits <= capacity || each.hold.token() < hold.token());
      all.add(new Held(program, hold, permits));
    }

    void work(Program program, @Nullable Hold hold, int permits) {
      if (hold != null) {
        try (hold) {
          add(program, hold, permits);
          program.work();
        }
      }
    }
  }

  private static @Nullable Hold acquire(RecipeRun run, DistributedLock lock)
      throws InterruptedException {
    return run.random.nextBoolean() ? lock.acquire() : run.withTimeout(lock::tryAcquire);
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  @QuickTest
  void lock(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Holders holders = new Holders(1);
      run.play(program -> holders.work(program, acquire(run, program.balsa.lock("l")), 1));
    }
  }

  /** Several threads of a process take turns quickly, so that releases carry new waiters. */
  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void busyLock(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Holders holders = new Holders(1);
      run.play(program -> {
        Callable<Boolean> burst =
            () -> {
              for (int i = 0; i < 3; i++) {
                try (Hold hold = acquire(run, program.balsa.lock("l"))) {
                  if (hold != null) {
                    holders.add(program, hold, 1);
                    if (run.random.nextInt(50) == 0) {
                      program.work();
                    }
                  }
                }
              }
              return true;
            };
        var other = program.balsa.async(burst);
        burst.call();
        Throwable failure = other.handle((done, thrown) -> thrown).join();
        run.check(failure == null || failure instanceof BalsaException, "other thread: " + failure);
      });
      List<Change> changes = DataSeedsTest.history(run, "/lock/l/").toList();
      Set<Long> releases =
          changes.stream()
              .filter(each -> each.after() == null)
              .map(Change::revision)
              .collect(toSet());
      assertThat(changes)
          .as("a release has carried a waiter")
          .anyMatch(each -> each.after() != null && releases.contains(each.revision()));
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void readWriteLock(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Holders holders = new Holders(100);
      run.play(program -> {
        DistributedReadWriteLock lock = program.balsa.readWriteLock("l");
        boolean writes = run.random.nextInt(3) == 0;
        holders.work(
            program, acquire(run, writes ? lock.writeLock() : lock.readLock()), writes ? 100 : 1);
      });
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void semaphore(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Holders holders = new Holders(4);
      run.play(program -> {
        int permits = 1 + run.random.nextInt(3);
        DistributedSemaphore semaphore = program.balsa.semaphore("s", 4);
        Hold hold =
            run.random.nextBoolean()
                ? semaphore.acquire(permits)
                : run.withTimeout(timeout -> semaphore.tryAcquire(permits, timeout));
        holders.work(program, hold, permits);
      });
      assertThat(run.cluster.member(1).semaphore("s", 4).available()).isEqualTo(4);
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void guardedWrites(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      run.play(program -> {
        try (Hold hold = program.balsa.lock("l").acquire()) {
          program.balsa.transaction(tx -> {
            tx.require(hold);
            program.work();
            program.balsa.counter("token").within(tx).set(hold.token());
            return true;
          });
        }
      });
      assertThat(
              DataSeedsTest.history(run, "/counter/token")
                  .map(change -> Long.valueOf(change.after().value().utf8())))
          .as("no holder writes after the next one")
          .isNotEmpty()
          .isSorted();
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void election(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Map<Program, LeaderElection> standing = new LinkedHashMap<>();
      AtomicInteger terms = new AtomicInteger();
      run.always(() ->
          run.check(
              standing.keySet().stream()
                      .filter(each -> each.isAlive() && standing.get(each).isLeader())
                      .count()
                  <= 1,
              "one leader at a time"));
      run.play(program -> {
        AtomicLong told = new AtomicLong();
        AtomicBoolean isInCallback = new AtomicBoolean();
        try (LeaderElection election = program.balsa.election("e").campaign()) {
          standing.put(program, election);
          election.onFollower(
              token -> run.check(told.getAndSet(0) == token, "callbacks alternate"));
          election.onLeader(hold -> {
            run.check(told.getAndSet(hold.token()) == 0, "callbacks alternate");
            terms.incrementAndGet();
            isInCallback.set(true);
            try {
              program.work();
            } finally {
              isInCallback.set(false);
            }
          });
          for (int i = 0; i < 2 && run.withTimeout(election::waitUntilLeader) != null; i++) {
            program.work();
            election.resign();
          }
          // Closing waits only one second for a callback.
          while (isInCallback.get()) {
            program.sleep(500);
          }
        }
        run.check(told.get() == 0, "callbacks alternate up to the close");
      });
      assertThat(terms).hasValueGreaterThan(10);
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void barrier(long seed) {
    int parties = 7;
    try (RecipeRun run = new RecipeRun(seed)) {
      // For each waiting party, the maximum number of live parties that waited concurrently with
      // it.
      Map<Program, Long> most = new LinkedHashMap<>();
      Map<Long, Integer> passed = new HashMap<>();
      run.play(program -> {
        most.put(program, 0L);
        long present = most.keySet().stream().filter(Program::isAlive).count();
        most.replaceAll((party, before) -> Math.max(before, present));
        try {
          long round =
              program.balsa.barrier("b", parties).await(SeededClusters.timeout(run.random));
          assertThat(most.get(program))
              .as("all parties waited at one moment")
              .isGreaterThanOrEqualTo(parties);
          assertThat(passed.merge(round, 1, Integer::sum))
              .as("parties of a round")
              .isLessThanOrEqualTo(parties);
        } finally {
          most.remove(program);
        }
      });
      assertThat(passed).containsValue(parties);
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void deliveries(long seed) throws InterruptedException {
    try (RecipeRun run = new RecipeRun(seed)) {
      AtomicLong next = new AtomicLong();
      List<Long> completed = new ArrayList<>();
      Map<Long, Holders> holders = new HashMap<>();
      run.play(program -> {
        DistributedQueue<Long> queue = program.balsa.queue("q", Long.class);
        if (run.random.nextInt(5) < 2) {
          long element = next.incrementAndGet();
          Duration delay = SeededClusters.timeout(run.random);
          queue.put(element, run.random.nextBoolean() ? delay : delay.negated());
          completed.add(element);
          return;
        }
        try (Delivery<Long> job = run.withTimeout(queue::receive)) {
          if (job != null) {
            holders.computeIfAbsent(job.value(), first -> new Holders(1)).add(program, job, 1);
            program.sleep(500);
            if (run.random.nextInt(4) > 0) {
              ship(program, job);
            } else if (run.random.nextBoolean()) {
              job.redeliverAfter(SeededClusters.timeout(run.random));
            }
          }
        }
      });
      BalsaMember member = run.cluster.member(1);
      List<Long> found = new ArrayList<>(member.map("shipped", Long.class).all().values());
      DistributedQueue<Long> queue = member.queue("q", Long.class);
      while (queue.size() > 0) {
        found.add(queue.take());
      }
      assertThat(found)
          .as("each element has its effect once")
          .doesNotHaveDuplicates()
          .containsAll(completed);
    }
  }

  private static void ship(Program program, Delivery<Long> job) {
    program.balsa.transaction(tx -> {
      program.balsa.map("shipped", Long.class).within(tx).put("" + job.token(), job.value());
      tx.done(job);
      program.work();
      return true;
    });
  }
}
