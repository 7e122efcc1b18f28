package dev.balsa.playground;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.Message;
import dev.balsa.core.RoleName;
import dev.balsa.core.safety.Violation;
import dev.balsa.core.safety.Violation.Property;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks that a violation of each property is detected. */
final class SafetyTest {
  private final Map<Long, List<Entry>> disks =
      new TreeMap<>(Map.of(1L, new ArrayList<>(), 2L, new ArrayList<>(), 3L, new ArrayList<>()));
  private final SafetyChecker safety =
      new SafetyChecker(
          new Configuration(List.of(1L, 2L, 3L)), member -> disks.get(member), Violation::fail);

  @Test
  void detectsTwoLeadersInOneTerm() {
    turn(1, lead(5));
    turn(2, lead(6));
    turn(1, lead(5));
    assertViolates(Property.ELECTION_SAFETY, () -> turn(2, lead(5)));
  }

  @Test
  void detectsLeaderWithoutCommittedEntry() {
    commitOnOneAndTwo(entry(1, 1, "a"));
    assertViolates(Property.LEADER_COMPLETENESS, () -> turn(3, lead(2)));
  }

  @Test
  void detectsLeaderTruncatingItsLog() {
    turn(1, write(null, entry(1, 1, "a"), entry(2, 1, "b")));
    turn(1, lead(2));
    assertViolates(Property.LEADER_APPEND_ONLY, () -> turn(1, write(null, entry(2, 2, "c"))));
  }

  @Test
  void detectsDifferentEntriesWithSameIndexAndTerm() {
    turn(1, write(null, entry(1, 1, "a")));
    turn(2, write(null, entry(1, 1, "a")));
    assertViolates(Property.LOG_MATCHING, () -> turn(3, write(null, entry(1, 1, "b"))));
  }

  @Test
  void detectsSameEntryWithDifferentPredecessors() {
    turn(1, write(null, entry(1, 1, "a"), entry(2, 3, "b")));
    assertViolates(
        Property.LOG_MATCHING, () -> turn(2, write(null, entry(1, 2, "c"), entry(2, 3, "b"))));
  }

  @Test
  void detectsDecreasingTerm() {
    turn(1, write(new HardState(2, 0)));
    assertViolates(Property.MONOTONIC_TERM_AND_VOTE, () -> turn(1, write(new HardState(1, 0))));
  }

  @Test
  void detectsChangedVote() {
    turn(1, write(new HardState(2, 0)));
    turn(1, write(new HardState(2, 3)));
    assertViolates(Property.MONOTONIC_TERM_AND_VOTE, () -> turn(1, write(new HardState(2, 2))));
  }

  @Test
  void detectsVoteLostInRestart() {
    safety.sent(new Message.RequestVoteResponse(1, 2, 4, true));
    safety.stopped(1);
    safety.started(1, new HardState(3, 0), List.of());
    safety.sent(new Message.RequestVoteResponse(1, 2, 4, true));
    safety.sent(new Message.RequestVoteResponse(1, 3, 4, false));
    assertViolates(
        Property.ONE_VOTE_PER_TERM,
        () -> safety.sent(new Message.RequestVoteResponse(1, 3, 4, true)));
    assertViolates(
        Property.ONE_VOTE_PER_TERM, () -> safety.sent(new Message.RequestVote(1, 3, 4, 0, 0)));
  }

  @Test
  void detectsCommitMissingFromLocalDisk() {
    Entry entry = entry(1, 1, "a");
    turn(1, write(null, entry));
    disks.get(2L).add(entry);
    disks.get(3L).add(entry);
    assertViolates(Property.DURABLE_COMMIT, () -> turn(1, new Effect.Commit(1)));
  }

  @Test
  void detectsCommitOnMinority() {
    Entry entry = entry(1, 1, "a");
    turn(1, write(null, entry));
    disks.get(1L).add(entry);
    assertViolates(Property.MAJORITY_COMMIT, () -> turn(1, new Effect.Commit(1)));
  }

  @Test
  void detectsCommitLostInPowerFailure() {
    commitOnOneAndTwo(entry(1, 1, "a"));
    disks.get(2L).clear();
    assertViolates(Property.MAJORITY_COMMIT, () -> safety.stopped(2));
  }

  @Test
  void detectsTwoCommittedEntriesAtOneIndex() {
    commitOnOneAndTwo(entry(1, 1, "a"));
    Entry other = entry(1, 2, "b");
    turn(3, write(null, other));
    disks.get(3L).add(other);
    assertViolates(Property.STATE_MACHINE_SAFETY, () -> turn(3, new Effect.Commit(1)));
  }

  @Test
  void detectsStaleRead() {
    safety.reading(1);
    commitOnOneAndTwo(entry(1, 1, "a"));
    safety.reading(2);
    assertThatCode(() -> turn(1, new Effect.ReadReady(1, 0))).doesNotThrowAnyException();
    assertViolates(Property.LINEARIZABILITY, () -> turn(1, new Effect.ReadReady(2, 0)));
  }

  private void commitOnOneAndTwo(Entry entry) {
    for (long member = 1; member <= 2; member++) {
      turn(member, write(null, entry));
      disks.get(member).add(entry);
    }
    turn(1, new Effect.Commit(entry.index()));
  }

  private void turn(long member, Effect... effects) {
    safety.afterTurn(member, List.of(effects));
  }

  private static Effect lead(long term) {
    return new Effect.RoleChanged(RoleName.LEADER, term);
  }

  private static Effect write(@Nullable HardState state, Entry... entries) {
    return new Effect.Persist(1, state, List.of(entries), List.of());
  }

  private static Entry entry(long index, long term, String command) {
    return new Entry(index, term, EntryKind.COMMAND, Bytes.utf8(command));
  }

  private static void assertViolates(Property property, ThrowingCallable action) {
    assertThatIllegalStateException()
        .isThrownBy(action)
        .withMessageStartingWith("violated: " + property.title());
  }
}
