package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.exception.HoldEndedException;
import dev.balsa.exception.LockLostException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.PartitionGroup;
import dev.balsa.recipes.PartitionMembership;
import dev.balsa.recipes.PartitionTask;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import dev.balsa.testkit.RecipeRun;
import dev.balsa.testkit.RecipeRun.Program;
import dev.balsa.testkit.SeededClusters;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the rules of a group while instances join and leave, under faults and sick tasks. */
@FaultsTest
@CampaignPart("recipes")
class PartitionSeedsTest {
  private static final int LEASE_SECONDS = 10;
  private static final int PAUSE_SECONDS_MAX = 60;

  /** What the tasks of a run may do until its faults are over. */
  private enum Sickness {
    STOPS_SLOWLY,
    NEVER_STOPS,
    THROWS_ON_ONE_INSTANCE,
    THROWS_FOR_ONE_PARTITION,
    /** In every second half of a minute, all tasks throw. */
    THROWS_EVERYWHERE,
    THROWS_SOMETIMES
  }

  private record Owner(Instance instance, Hold hold) {}

  private static final class Group {
    final RecipeRun run;
    final int size;
    final List<Sickness> sicknesses;
    final Map<Integer, List<Owner>> owners = new HashMap<>();
    int assignments;
    int instances;
    boolean mayStayStuck = true;

    Group(RecipeRun run) {
      this.run = run;
      this.size = run.random.nextInt(1, 20);
      this.sicknesses = new ArrayList<>(Seeds.subset(run.random, List.of(Sickness.values())));
    }

    /** Returns whether a sickness strikes, which it does once in the given number of times. */
    boolean draws(Sickness sickness, int times) {
      return sicknesses.contains(sickness) && run.random.nextInt(times) == 0;
    }
  }

  private static final class Instance implements PartitionTask {
    final Group group;
    final Program program;
    final boolean isSick;

    // The end of a run unwinds all tasks at once.
    final Set<Integer> running = new ConcurrentSkipListSet<>();
    final Map<Integer, Hold> working = new ConcurrentSkipListMap<>();
    final Set<Integer> stuck = new TreeSet<>();

    Instance(Group group, Program program) {
      this.group = group;
      this.program = program;
      this.isSick = group.instances++ % 8 == 0;
    }

    @Override
    public void run(int partition, Hold hold) throws InterruptedException {
      group.run.check(running.add(partition), "a partition has one task in an instance");
      try {
        checkStart(partition, hold);
        work(partition, hold);
      } catch (InterruptedException mustStop) {
        stop(partition, hold);
        throw mustStop;
      } finally {
        running.remove(partition);
      }
    }

    private void checkStart(int partition, Hold hold) {
      List<Owner> earlier = group.owners.computeIfAbsent(partition, _ -> new ArrayList<>());
      Owner owner = new Owner(this, hold);
      if (hold.isHeld() && program.isAlive() && !earlier.contains(owner)) {
        for (Owner each : earlier) {
          boolean isValid = each.instance.program.isAlive() && each.hold.isHeld();
          group.run.check(!isValid, "a partition has one valid hold");
          group.run.check(each.hold.token() < hold.token(), "tokens increase");
        }
        earlier.add(owner);
      }
      group.assignments++;
    }

    private void work(int partition, Hold hold) throws InterruptedException {
      write(partition, hold);
      try {
        while (!throwsNow(partition)) {
          working.put(partition, hold);
          program.balsa.sleep(ofSeconds(1));
        }
      } finally {
        working.remove(partition);
      }
      throw new IllegalStateException("planted");
    }

    private boolean throwsNow(int partition) {
      boolean isBadTime = group.run.cluster.elapsed().toSecondsPart() >= 30;
      return (isSick && group.draws(Sickness.THROWS_ON_ONE_INSTANCE, 1))
          || (partition == 0 && group.draws(Sickness.THROWS_FOR_ONE_PARTITION, 1))
          || (isBadTime && group.draws(Sickness.THROWS_EVERYWHERE, 1))
          || group.draws(Sickness.THROWS_SOMETIMES, 5);
    }

    /** Balsa interrupts a task only once, so these waits are not interrupted. */
    private void stop(int partition, Hold hold) {
      write(partition, hold);
      if (group.draws(Sickness.NEVER_STOPS, 10)) {
        stuck.add(partition);
        while (group.mayStayStuck && program.isAlive()) {
          program.sleep(1000);
        }
        stuck.remove(partition);
      } else if (group.draws(Sickness.STOPS_SLOWLY, 10)) {
        program.sleep((LEASE_SECONDS + 5) * 1000);
      } else if (group.run.random.nextInt(4) == 0) {
        program.sleep(500);
      }
      if (!hold.isHeld() && program.isAlive()) {
        group.run.check(wasLost(hold), "a planned move waits for the task");
      }
    }

    private static boolean wasLost(Hold hold) {
      try {
        hold.close();
        return false;
      } catch (HoldEndedException lost) {
        return true;
      }
    }

    private void write(int partition, Hold hold) {
      try {
        program.balsa.runInTransaction(tx -> {
          tx.require(hold);
          program.balsa.map("work", Long.class).within(tx).put("" + partition, hold.token());
        });
      } catch (LockLostException | RequestFailedException fencedOrUnknown) {
        // The history shows whether it was applied.
      }
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void ownersExcludeEachOther(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Group group = new Group(run);
      group.mayStayStuck = false; // A small group would stop moving.
      run.play(program -> {
        Instance instance = new Instance(group, program);
        PartitionMembership membership = program.balsa.partitions("g", group.size).join(instance);
        try (membership) {
          program.work();
          program.sleep(8000);
        }
      });

      assertThat(group.assignments).isGreaterThan(10);
      Map<String, Long> tokens = new HashMap<>();
      run.history("work/")
          .forEach(change -> {
            long token = Long.parseLong(change.after().value().utf8());
            assertThat(tokens.merge(change.key().utf8(), token, Math::max))
                .as("no owner writes after the next one")
                .isEqualTo(token);
          });
    }
  }

  /** Each thread stays in the group until its process ends, or the faults are over. */
  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void everyPartitionGetsAnOwnerAndTheSharesEvenOut(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Group group = new Group(run);
      Map<Program, Instance> instances = new LinkedHashMap<>();
      Map<Program, PartitionMembership> memberships = new LinkedHashMap<>();
      run.afterFaults(() -> {
        instances.keySet().removeIf(program -> !program.isAlive());
        memberships.keySet().retainAll(instances.keySet());
        group.sicknesses.clear();
        run.within(
            LEASE_SECONDS + PAUSE_SECONDS_MAX,
            "every partition runs, unless its own task is stuck",
            () -> runningOrStuck(instances.values()) == group.size);
        group.mayStayStuck = false;
        run.within(
            LEASE_SECONDS + PAUSE_SECONDS_MAX,
            "the shares differ by at most one",
            () -> isBalanced(group, instances.values()));
        checkViews(group, instances, memberships);
        memberships.values().forEach(PartitionMembership::close);
      });
      run.play(program -> {
        if (!instances.containsKey(program)) {
          Instance instance = new Instance(group, program);
          PartitionGroup partitions = program.balsa.partitions("g", group.size);
          memberships.put(program, partitions.join("instance " + instances.size(), instance));
          instances.put(program, instance);
          var _ = memberships.get(program).awaitJoined(ofSeconds(1));
        }
        program.work();
      });
    }
  }

  private static long runningOrStuck(Collection<Instance> instances) {
    return instances.stream()
        .flatMap(each -> Stream.concat(each.stuck.stream(), validlyWorking(each)))
        .distinct()
        .count();
  }

  private static Stream<Integer> validlyWorking(Instance instance) {
    return instance.working.keySet().stream().filter(each -> instance.working.get(each).isHeld());
  }

  private static boolean isBalanced(Group group, Collection<Instance> instances) {
    var shares =
        instances.stream().mapToLong(each -> validlyWorking(each).count()).summaryStatistics();
    return shares.getSum() == group.size && shares.getMax() - shares.getMin() <= 1;
  }

  private static void checkViews(
      Group group,
      Map<Program, Instance> instances,
      Map<Program, PartitionMembership> memberships) {
    memberships.forEach((program, membership) ->
        assertThat(membership.owned()).isEqualTo(instances.get(program).working));
    PartitionGroup partitions = group.run.cluster.member(1).partitions("g", group.size);
    group.run.eventually("all have an owner", () -> ownerCount(partitions) == group.size);
    assertThat(partitions.owner(partitions.partitionOf("key of " + partitions.size()))).isPresent();
  }

  private static int ownerCount(PartitionGroup partitions) {
    try {
      return partitions.owners().size();
    } catch (RequestFailedException stillRecovering) {
      return 0;
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void besideASickInstanceAllPartitionsRunMostOfTheTime(long seed) throws InterruptedException {
    var random = new SplittableRandom(seed);
    int size = random.nextInt(5, 40);
    Duration timeToFail = ofMillis(random.nextBoolean() ? 0 : random.nextInt(5000));
    Duration timeToStop = ofMillis(random.nextInt(2000));
    Set<Integer> working = new TreeSet<>();
    try (TestCluster cluster = SeededClusters.start(1, seed)) {
      for (int others = random.nextInt(1, 5); others > 0; others--) {
        Balsa healthy = cluster.client();
        PartitionTask task =
            (partition, _) -> {
              working.add(partition);
              try {
                healthy.sleep(Duration.ofDays(1));
              } catch (InterruptedException mustStop) {
                working.remove(partition);
                healthy.sleep(timeToStop);
              }
            };
        healthy.partitions("g", size).join(task);
      }
      Balsa sick = cluster.client();
      PartitionTask failing =
          (_, _) -> {
            sick.sleep(timeToFail);
            throw new IllegalStateException("planted");
          };
      PartitionMembership membership = sick.partitions("g", size).join(failing);
      assertThat(membership.awaitFirstCall(Duration.ZERO)).isTrue();

      int completeSeconds = 0;
      int failingSeconds = 0;
      for (int second = 0; second < 300; second++) {
        cluster.advance(ofSeconds(1));
        completeSeconds += working.size() == size ? 1 : 0;
        failingSeconds += membership.failing().isEmpty() ? 0 : 1;
      }

      assertThat(completeSeconds).isGreaterThan(200);
      assertThat(membership.terminated()).isNotDone();
      assertThat(failingSeconds).isGreaterThan(200);
    }
  }
}
