package dev.balsa.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.faults.Judges.Judgement;
import dev.balsa.lab.faults.Observations.KeyEvent;
import dev.balsa.lab.faults.Observations.LockHold;
import dev.balsa.lab.faults.Observations.WatchAnswer;
import dev.balsa.lab.faults.Observations.Write;
import dev.balsa.server.client.GrpcFailure;
import dev.balsa.simulator.history.Operation;
import dev.balsa.simulator.history.Register.Action;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Each test spoils a sound run in one way, and exactly one judge must object. */
class JudgesTest {
  private static final KeyEvent PUT = new KeyEvent(2, "k", "a");
  private static final KeyEvent FIRST = new KeyEvent(3, "k", "b");
  private static final KeyEvent SECOND = new KeyEvent(3, "copy", "b");

  private static Observations sound() {
    Observations seen = new Observations();
    history(seen, PUT, FIRST, SECOND);
    seen.hashes.putAll(Map.of(1, 7, 2, 7));
    seen.operations.add(new Operation<>(1, "k", 1, 2, new Action.Write("a")));
    seen.operations.add(
        new Operation<>(1, "k", 3, Operation.NEVER, new Action.CompareAndSet("a", "b", false)));
    seen.operations.add(new Operation<>(2, "k", 5, 6, new Action.Read("b")));
    seen.writes.add(new Write(List.of("k"), "a", 2));
    seen.writes.add(new Write(List.of("k", "copy"), "b", Write.UNANSWERED));
    seen.writes.add(new Write(List.of("k"), "c", Write.UNANSWERED));
    seen.writes.add(new Write(List.of("k"), "d", Write.REFUSED));
    seen.promisedNanos.put("lease", 100L);
    seen.gone("lease", 100);
    seen.holds.addAll(List.of(new LockHold("y", 20, 30), new LockHold("x", 10, 20)));
    return seen;
  }

  private static void history(Observations seen, KeyEvent... events) {
    seen.histories.putAll(Map.of(1, List.of(events), 2, List.of(events)));
    watched(seen, answer(events));
  }

  private static WatchAnswer answer(KeyEvent... events) {
    return new WatchAnswer(List.of(events), events[events.length - 1].revision());
  }

  private static void watched(Observations seen, WatchAnswer... answers) {
    seen.watchers.put(1, new ArrayDeque<>(List.of(answers)));
  }

  private static void objects(String judge, Consumer<Observations> spoil) {
    Observations seen = sound();
    spoil.accept(seen);
    assertThat(Judges.all(seen))
        .filteredOn(each -> !each.passed())
        .extracting(Judgement::name)
        .containsExactly(judge);
  }

  @Test
  void aSoundRunPassesAndAnEmptyOneDoesNot() {
    assertThat(Judges.all(sound())).allMatch(Judgement::passed);
    assertThat(Judges.all(new Observations())).noneMatch(Judgement::passed);
  }

  @Test
  void aStaleReadIsFound() {
    objects(
        "linearizable",
        seen -> seen.operations.add(new Operation<>(2, "k", 7, 8, new Action.Read("a"))));
  }

  @Test
  void lostRepeatedHalfAndRefusedWritesAreFound() {
    objects("writes", seen -> seen.writes.add(new Write(List.of("k"), "lost", 4)));
    objects("writes", seen -> history(seen, PUT, FIRST, SECOND, new KeyEvent(4, "k", "a")));
    objects("writes", seen -> history(seen, PUT, FIRST));
    objects("writes", seen -> history(seen, PUT, FIRST, SECOND, new KeyEvent(4, "k", "d")));
  }

  @Test
  void differentMembersAndMissingRevisionsAreFound() {
    objects("members", seen -> seen.hashes.put(2, 8));
    objects("members", seen -> seen.histories.put(2, List.of(PUT)));
    objects("members", seen -> history(seen, PUT, FIRST, SECOND, new KeyEvent(5, "k", "")));
  }

  @Test
  void skippedRepeatedSplitAndMissingEventsAreFound() {
    objects("watches", seen -> watched(seen, answer(FIRST, SECOND)));
    objects("watches", seen -> watched(seen, answer(PUT), answer(PUT, FIRST, SECOND)));
    objects("watches", seen -> watched(seen, answer(PUT, FIRST), answer(SECOND)));
    objects("watches", seen -> watched(seen, answer(PUT)));
  }

  @Test
  void aProgressNoticeBeforeItsEventsIsFound() {
    objects(
        "watches",
        seen -> watched(seen, new WatchAnswer(List.of(), 2), answer(PUT, FIRST, SECOND)));
  }

  @Test
  void leasesThatEndEarlyOrNeverAreFound() {
    objects("leases", seen -> seen.gone("lease", 99));
    objects("leases", seen -> seen.goneNanos.clear());
  }

  @Test
  void twoHoldersOfTheLockAreFound() {
    objects("locks", seen -> seen.holds.add(new LockHold("z", 12, 13)));
  }

  @Test
  void anErrorThatNoFaultExplainsIsFound() {
    assertThat(FaultRun.isCausedByFault(new GrpcFailure("no leader", true))).isTrue();
    assertThat(FaultRun.isCausedByFault(new GrpcFailure("INTERNAL", false))).isFalse();
    objects("errors", seen -> seen.unexpectedErrors.add("INTERNAL"));
  }
}
