package dev.balsa.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.world.World;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.QuickTest;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Runs random clusters under faults. Each must remain safe and recover once the faults stop. {@code
 * -Dbalsa.seed=N} runs a single seed.
 */
@QuickTest
@FaultsTest
@CampaignPart("engine")
class RandomClusterTest {
  private static final int SEEDS = Effort.choose(25, 300, 5_000);

  /** The number of seeds that together cover every rare path. */
  private static final int SEEDS_FOR_ALL_MARKS = 1_000;

  private static final long ONE = Long.getLong("balsa.seed", 0);

  /**
   * Paths that are unreachable if all peers follow the protocol and apply only what is on their
   * disks. Other tests cover them.
   */
  private static final Set<RarePath> UNREACHABLE =
      Set.of(
          RarePath.RESPONSE_BEYOND_LOG, RarePath.COLD_READ_EMPTY, RarePath.LEADER_WAITS_FOR_DISK);

  /** Paths so rare that a run may miss them. Other tests cover them. */
  private static final Set<RarePath> RARELY_REACHED = Set.of(RarePath.CHANGE_WAITS);

  @Test
  void everySeedIsSafeAndRecovers() {
    Set<RarePath> marks = EnumSet.noneOf(RarePath.class);
    if (ONE != 0) {
      run(ONE, marks);
      return;
    }
    for (long seed = 1; seed <= SEEDS; seed++) {
      run(seed, marks);
      if (seed == SEEDS_FOR_ALL_MARKS) {
        Set<RarePath> expected = EnumSet.allOf(RarePath.class);
        expected.removeAll(UNREACHABLE);
        expected.removeAll(RARELY_REACHED);
        marks.removeAll(RARELY_REACHED);
        assertThat(marks).as("rare paths that were taken").containsExactlyElementsOf(expected);
      }
    }
  }

  private static void run(long seed, Set<RarePath> marks) {
    World world = new World(seed, marks);
    try {
      world.run();
    } catch (AssertionError | RuntimeException failure) {
      String replay =
          "./mvnw -pl engine/core -am test -Dtest=RandomClusterTest -Dbalsa.seed=" + seed;
      throw new AssertionError(
          "seed " + seed + " " + world.chaos() + "; replay: " + replay, failure);
    }
  }
}
