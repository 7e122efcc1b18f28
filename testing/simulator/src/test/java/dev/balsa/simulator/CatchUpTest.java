package dev.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.Counter;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.plan.CalmPlan;
import dev.balsa.simulator.plan.LeadershipPlan;
import dev.balsa.testing.FaultsTest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that one snapshot suffices for a follower whose link is faster than the writes, however
 * many snapshots the leader takes in the meantime.
 */
@FaultsTest
class CatchUpTest {
  private static final int SEEDS = 5;
  private static final long LINK_BYTES_PER_SECOND = 64 << 10;
  private static final int WRITES_MAX = 1_000;
  private static final String VALUE = "x".repeat(1_000);

  @ParameterizedTest
  @CsvSource({"0, false", "4096, false", "0, true", "4096, true"})
  void followerCatchesUpUnderLoad(long keptBytes, boolean isLowOnSpace) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      SeededRandom random = new SeededRandom(seed);
      var space = new SnapshotLimits.Space(isLowOnSpace ? 1L << 50 : 0, 4096, 1 << 20, 100);
      SnapshotLimits limits =
          new SnapshotLimits(random.between(4_000, 12_000), keptBytes, 4096, 4, 300, 3_000)
              .withSpace(space);
      var network = CalmPlan.CALM.withRate(LINK_BYTES_PER_SECOND);
      Scenario story =
          Scenario.of(CalmPlan.of(seed, 3, network, 16_384, limits, LeadershipPlan.PLAIN));
      long leader = story.leader();
      long follower = story.others(leader).getFirst();
      story.limitDisk(leader, 1_000); // an unlimited disk is never low on space
      story.kill(follower);
      for (int key = random.between(150, 250); key > 0; key--) {
        story.write(leader, "key" + key, VALUE);
      }

      story.start(follower);
      for (int writes = 0; story.lastIndex(follower) < story.lastIndex(leader); writes++) {
        assertThat(writes).as("writes with seed %d", seed).isLessThan(WRITES_MAX);
        story.write(leader, "load", VALUE);
        story.run(0.2);
        assertThat(story.process(follower).node().count(Counter.SNAPSHOTS_RESTORED))
            .as("restored snapshots with seed %d", seed)
            .isLessThan(2);
      }
      assertThat(story.process(follower).node().count(Counter.SNAPSHOTS_RESTORED)).isOne();
      story.finish();
    }
  }
}
