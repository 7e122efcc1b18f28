package dev.balsa.simulator.stories;

import static dev.balsa.simulator.WitnessSteps.WITNESS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.RequestException;
import dev.balsa.simulator.WitnessSteps;
import org.junit.jupiter.api.Test;

/** Scenarios for two full members and a witness. */
class WitnessStoriesTest {
  /** Known bug: an acknowledged write was lost because the witness stored no entries. */
  @Test
  void writeCommittedWithWitnessSurvivesLeaderLoss() {
    WitnessSteps.play(s -> {
      long first = WitnessSteps.leader(s);
      long second = s.others(first, WITNESS).getFirst();
      s.kill(second);
      s.write(first, "x", "two of three");
      s.cutPower(first);
      s.start(second);
      assertThat(s.leader()).isEqualTo(WITNESS);
      assertThat(s.read(second, "x")).isEqualTo("two of three");
      assertThat(WitnessSteps.leader(s)).isEqualTo(second);
      s.write(second, "x", "and on");
    });
  }

  /** Known bug: a witness served reads although it has no state. */
  @Test
  void witnessRejectsReadsAndWrites() {
    WitnessSteps.play(s -> {
      s.write(WitnessSteps.leader(s), "x", "there");
      assertThat(s.failure(s.get(WITNESS, "x")))
          .isInstanceOf(RequestException.NotDone.class)
          .hasMessageContaining("is a witness");
      assertThat(s.failure(s.put(WITNESS, "x", "no"))).isInstanceOf(RequestException.NotDone.class);
    });
  }

  /** Known bug: the log of a member that takes no snapshots grew until the disk was full. */
  @Test
  void witnessCompactsLogWithSnapshotsFromPeers() {
    WitnessSteps.play(s -> {
      long leader = WitnessSteps.leader(s);
      long other = s.others(leader, WITNESS).getFirst();
      s.kill(other);
      s.propose(leader, "x", 100);
      s.await("a snapshot", () -> WitnessSteps.snapshotIndex(s) > 0);
      s.cutPower(WITNESS);
      s.start(WITNESS);
      s.write(leader, "x", "after its restart");
      s.start(other);
      s.cutPower(leader);
      assertThat(s.read(other, "x")).isEqualTo("after its restart");
      s.start(leader);
    });
  }

  /** Known bug: a restarted member received a missing or empty snapshot from the witness. */
  @Test
  void witnessForwardsReceivedSnapshot() {
    WitnessSteps.play(s -> {
      long first = WitnessSteps.leader(s);
      long second = s.others(first, WITNESS).getFirst();
      s.kill(second);
      s.propose(first, "x", 100);
      s.await("a snapshot", () -> WitnessSteps.snapshotIndex(s) > 0);
      s.write(first, "x", "last");
      s.cutPower(first);
      s.start(second);
      assertThat(s.read(second, "x")).isEqualTo("last");
    });
  }
}
