package dev.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.BalsaMember;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.IdGenerator;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.QuickTest;
import dev.balsa.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Applications on all members share a structure while members are killed, paused and isolated. */
@FaultsTest
class StructuresUnderFaultsTest {

  private static final int MEMBERS = 3;

  /** The outcomes that the applications observed, across all members. */
  private static final class Outcomes {
    long done;
    long unknown;
    final Set<Long> ids = new HashSet<>();
    final List<Throwable> failures = new ArrayList<>();
  }

  static LongStream seeds() {
    return Seeds.take(Effort.choose(1, 5, 200));
  }

  /** Runs an application repeatedly on each member and returns the observed outcomes. */
  private static Outcomes run(
      TestCluster cluster, long seed, BiConsumer<BalsaMember, Outcomes> program) {
    Outcomes outcomes = new Outcomes();
    Random random = new Random(seed);
    for (int round = 0; round < 15; round++) {
      for (int member = 1; member <= MEMBERS; member++) {
        BalsaMember balsa = cluster.member(member);
        var unused = balsa.async(() -> repeat(balsa, outcomes, program));
      }
      int victim = 1 + random.nextInt(MEMBERS);
      cluster.advance(Duration.ofMillis(random.nextInt(1500)));
      switch (random.nextInt(4)) {
        case 0 -> {
          cluster.kill(victim);
          cluster.advance(Duration.ofMillis(SeededClusters.faultMillis(random)));
          cluster.start(victim);
        }
        case 1 -> {
          cluster.pause(victim);
          cluster.advance(Duration.ofMillis(SeededClusters.faultMillis(random)));
          cluster.resume(victim);
        }
        case 2 -> {
          cluster.isolate(victim);
          cluster.advance(Duration.ofMillis(SeededClusters.faultMillis(random)));
          cluster.heal();
        }
        default -> cluster.slowDisk(victim, Duration.ofMillis(random.nextInt(100)));
      }
    }
    // Like the other faults, this one must end: with tiny tables, a member can be minutes behind.
    for (int member = 1; member <= MEMBERS; member++) {
      cluster.slowDisk(member, Duration.ZERO);
    }
    cluster.advance(Duration.ofMinutes(1));
    assertThat(outcomes.failures).as("seed %d", seed).isEmpty();
    return outcomes;
  }

  private static Outcomes repeat(
      BalsaMember balsa, Outcomes outcomes, BiConsumer<BalsaMember, Outcomes> program) {
    for (int i = 0; i < 20; i++) {
      try {
        program.accept(balsa, outcomes);
        outcomes.done++;
      } catch (RejectedException nothingHappened) {
        // The request had no effect.
      } catch (UnknownOutcomeException unknown) {
        outcomes.unknown++;
      } catch (RuntimeException | AssertionError wrong) {
        outcomes.failures.add(wrong);
      }
    }
    return outcomes;
  }

  /** The last call of a killed application may take effect without being reported. */
  private static final int UNREPORTED_MAX = 15;

  @ParameterizedTest
  @MethodSource("seeds")
  void everyAcknowledgedAdditionCountsOnce(long seed) {
    try (TestCluster cluster = SeededClusters.start(MEMBERS, seed)) {
      Outcomes outcomes = run(cluster, seed, (balsa, any) -> balsa.counter("hits").addAndGet(1));
      DistributedCounter hits = cluster.member(1).counter("hits");
      assertThat(outcomes.done).as("seed %d", seed).isGreaterThan(100);
      assertThat(hits.get())
          .as("seed %d", seed)
          .isBetween(outcomes.done, outcomes.done + outcomes.unknown + UNREPORTED_MAX);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void generatedIdsAreUnique(long seed) {
    try (TestCluster cluster = SeededClusters.start(MEMBERS, seed)) {
      Map<BalsaMember, IdGenerator> generators = new HashMap<>();
      Outcomes outcomes =
          run(
              cluster,
              seed,
              (balsa, any) -> {
                IdGenerator ids = generators.computeIfAbsent(balsa, made -> made.ids("orders"));
                long before = 0;
                for (int i = 0; i < 300; i++) {
                  long id = ids.next();
                  assertThat(id).isGreaterThan(before);
                  assertThat(any.ids.add(id)).as("%d is new", id).isTrue();
                  before = id;
                }
              });
      assertThat(outcomes.ids).as("seed %d", seed).hasSizeGreaterThan(10_000);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @QuickTest
  void transfersPreserveTotalBalance(long seed) {
    try (TestCluster cluster = SeededClusters.start(MEMBERS, seed)) {
      Random random = new Random(seed);
      DistributedMap<String, Integer> accounts = cluster.member(1).map("a", Integer.class);
      for (int account = 0; account < 4; account++) {
        accounts.put("" + account, 100);
      }
      Outcomes outcomes =
          run(
              cluster,
              seed,
              (balsa, any) -> {
                String from = "" + random.nextInt(4);
                String to = "" + random.nextInt(4);
                balsa.transaction(tx -> {
                  DistributedMap<String, Integer> own = balsa.map("a", Integer.class).within(tx);
                  own.compute(from, cents -> cents - 1);
                  return own.compute(to, cents -> cents + 1);
                });
              });
      assertThat(outcomes.done).as("seed %d", seed).isGreaterThan(100);
      int sum =
          cluster.member(1).map("a", Integer.class).all().values().stream()
              .mapToInt(Integer::intValue)
              .sum();
      assertThat(sum).as("seed %d", seed).isEqualTo(400);
    }
  }
}
