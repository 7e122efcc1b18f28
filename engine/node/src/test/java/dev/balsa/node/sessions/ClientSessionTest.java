package dev.balsa.node.sessions;

import static dev.balsa.node.Requests.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.node.ListMachine;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.RequestException;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.NotDone.Reason;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.Requests;
import dev.balsa.node.TestClock;
import dev.balsa.node.sessions.SessionCommand.KeepAlive;
import dev.balsa.node.sessions.SessionCommand.Numbered;
import dev.balsa.node.sessions.SessionCommand.Open;
import dev.balsa.testing.Await;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Rounds;
import dev.balsa.testing.Seeds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a client session against a node whose responses and failures the test controls. */
class ClientSessionTest {
  private static final SessionLimits LIMITS = new SessionLimits(1_000, 4, 1 << 20, 1 << 28, 4_000);
  private static final NodeLimits TIMES = NodeLimits.DEFAULT.withTimeouts(5000, 1000);
  private static final Bytes LARGE_RESULT = Bytes.wrap(new byte[LIMITS.resultBytesMax()]);

  private record Pending(Bytes command, CompletableFuture<Bytes> respond) {}

  private final TestClock clock = new TestClock();
  private final ListMachine machine =
      new ListMachine() {
        @Override
        public Bytes apply(Entry entry) {
          Bytes count = super.apply(entry);
          return isResultDiscardable(entry.payload()) ? LARGE_RESULT : count;
        }

        @Override
        public boolean isResultDiscardable(Bytes command) {
          return command.utf8().startsWith("large");
        }
      };
  private final Sessions sessions = new Sessions(machine);
  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private final List<SessionCommand> seen = new ArrayList<>();
  private final ClientSession session =
      new ClientSession(
          (command, timeout) -> submit(command), LIMITS, TIMES, clock, SessionTicker.NONE);
  private long index;

  private CompletableFuture<Bytes> submit(Bytes command) {
    CompletableFuture<Bytes> response = new CompletableFuture<>();
    pending.add(new Pending(command, response));
    seen.add(SessionCommand.decode(command));
    return response;
  }

  private Bytes apply(Bytes command) {
    index++;
    return sessions.apply(new Entry(index, 1, EntryKind.COMMAND, command));
  }

  private CompletableFuture<Bytes> propose(String command) {
    return session.propose(Bytes.utf8(command));
  }

  /** Applies and completes the oldest pending command. */
  private void respond() {
    Pending one = pending.remove();
    one.respond().complete(apply(one.command()));
  }

  private void respondToAll() {
    while (!pending.isEmpty()) {
      respond();
    }
  }

  /** Fails the oldest pending command, optionally after applying it. */
  private void fail(boolean applied, RequestException failure) {
    Pending one = pending.remove();
    if (applied) {
      apply(one.command());
    }
    one.respond().completeExceptionally(failure);
  }

  private static Unknown unknown() {
    return new Unknown("the connection is lost");
  }

  private static NotDone notDone(Reason reason) {
    return new NotDone(reason, "not now");
  }

  private void openSession() {
    CompletableFuture<Bytes> first = propose("first");
    respondToAll();
    assertThat(first).isCompletedWithValue(Bytes.utf8("1"));
    seen.clear();
  }

  @Test
  void opensSessionOnFirstCommand() {
    session.tick();
    assertThat(pending).isEmpty();
    CompletableFuture<Bytes> first = propose("a");
    CompletableFuture<Bytes> second = propose("b");
    assertThat(seen).containsExactly(new Open(LIMITS));
    respondToAll();
    assertThat(first).isCompletedWithValue(Bytes.utf8("1"));
    assertThat(second).isCompletedWithValue(Bytes.utf8("2"));
  }

  @Test
  void retriesUnknownOutcomeAndAppliesOnce() {
    openSession();
    CompletableFuture<Bytes> write = propose("a");
    fail(true, unknown());
    respond();
    assertThat(write).isCompletedWithValue(Bytes.utf8("2"));
    assertThat(machine.applied()).containsExactly("first", "a");
  }

  @Test
  void resendsInOrderFromLostCommand() {
    openSession();
    CompletableFuture<Bytes> a = propose("a");
    CompletableFuture<Bytes> b = propose("b");
    CompletableFuture<Bytes> c = propose("c");
    respond();
    fail(false, unknown());
    respondToAll();
    assertThat(List.of(resultOf(a), resultOf(b), resultOf(c)))
        .containsExactly(Bytes.utf8("2"), Bytes.utf8("3"), Bytes.utf8("4"));
    assertThat(numbers()).containsExactly(2L, 3L, 4L, 3L, 4L);
  }

  @Test
  void reportsDiscardedResultWithoutRepeatingCommand() {
    openSession();
    CompletableFuture<Bytes> stored = propose("large 1");
    CompletableFuture<Bytes> discarded = propose("large 2");
    CompletableFuture<Bytes> later = propose("c");
    fail(true, unknown());
    fail(true, unknown());
    respondToAll();
    assertThat(stored).isCompletedWithValue(LARGE_RESULT);
    assertThat(discarded.exceptionNow())
        .isInstanceOf(Unknown.class)
        .hasMessageContaining("the command was applied");
    assertThat(later).isCompletedWithValue(Bytes.utf8("4"));
    CompletableFuture<Bytes> next = propose("d");
    respondToAll();
    assertThat(next).isCompletedWithValue(Bytes.utf8("5"));
    assertThat(machine.applied()).containsExactly("first", "large 1", "large 2", "c", "d");
  }

  @Test
  void waitsForFirstResponseIfResultIsDiscarded() {
    openSession();
    CompletableFuture<Bytes> stored = propose("large 1");
    CompletableFuture<Bytes> discarded = propose("large 2");
    fail(true, unknown());
    Pending delayed = pending.remove();
    Bytes response = apply(delayed.command());
    respondToAll();
    session.tick();
    assertThat(pending).isEmpty();
    assertThat(discarded).isNotDone();
    delayed.respond().complete(response);
    assertThat(stored).isCompletedWithValue(LARGE_RESULT);
    assertThat(discarded).isCompletedWithValue(LARGE_RESULT);
  }

  private List<Long> numbers() {
    return seen.stream().map(command -> ((Numbered) command).number()).toList();
  }

  /** The message to the leader is lost, so no response arrives before the deadline. */
  @Test
  void resendsLostCommandWhenLaterOnesAreRejected() {
    openSession();
    CompletableFuture<Bytes> lost = propose("lost");
    Pending never = pending.remove();
    CompletableFuture<Bytes> next = propose("next");
    respondToAll();
    assertThat(lost).isCompletedWithValue(Bytes.utf8("2"));
    assertThat(next).isCompletedWithValue(Bytes.utf8("3"));
    never.respond().completeExceptionally(unknown());
    assertThat(pending).isEmpty();
  }

  static LongStream seeds() {
    return Seeds.take(20);
  }

  /** A proxy delivers the calls in any order. No time passes, so the resends need no tick. */
  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  void reorderingCostsFewEntriesPerCommand(long seed) {
    var random = new SplittableRandom(seed);
    ClientSession wide = wideSession();
    List<String> commands = new ArrayList<>();
    for (int burst = 0; burst < 3; burst++) {
      for (int left = random.nextInt(200, 600); left > 0; left--) {
        commands.add("c" + commands.size());
        var _ = wide.propose(Bytes.utf8(commands.getLast()));
      }
      while (!pending.isEmpty()) {
        List<Pending> round = new ArrayList<>(pending);
        pending.clear();
        Collections.shuffle(round, random);
        round.forEach(one -> one.respond().complete(apply(one.command())));
      }
    }
    assertThat(machine.applied()).isEqualTo(commands);
    assertThat(index).as("log entries").isLessThan(20L * commands.size());
  }

  /** Each rejected command leaves a gap in the numbers, and the later ones are sent again. */
  @ParameterizedTest
  @ValueSource(ints = {1, 5, 30})
  void rejectedCommandCostsOneRound(int rejected) {
    ClientSession wide = wideSession();
    var _ = wide.propose(Bytes.utf8("first"));
    respondToAll();
    for (int gap = 0; gap < rejected; gap++) {
      var _ = wide.propose(Bytes.utf8("too large"));
      for (int i = 0; i < 20; i++) {
        var _ = wide.propose(Bytes.utf8("small"));
      }
    }
    int rounds = 0;
    for (; !pending.isEmpty(); rounds++) {
      for (int left = pending.size(); left > 0; left--) {
        if (pending.element().command().utf8().endsWith("too large")) {
          fail(false, notDone(Reason.TOO_LARGE));
        } else {
          respond();
        }
      }
    }
    assertThat(machine.applied()).hasSize(1 + 20 * rejected);
    assertThat(rounds).isLessThanOrEqualTo(1 + rejected);
  }

  @Test
  void windowDoublesWithEachRoundOnceCallsArriveInOrder() {
    ClientSession wide = wideSession();
    loseFirstOfTwo(wide, 9);
    List<Integer> rounds = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      var _ = wide.propose(Bytes.utf8("later"));
    }
    while (!pending.isEmpty()) {
      rounds.add(pending.size());
      for (int left = pending.size(); left > 0; left--) {
        respond();
      }
    }
    assertThat(rounds).containsExactly(2, 4, 8, 16, 32);
  }

  @Test
  void fewRejectionsAndLongOutagesDoNotShrinkWindow() {
    ClientSession wide = wideSession();
    loseFirstOfTwo(wide, 8);
    for (int i = 0; i < 60; i++) {
      var _ = wide.propose(Bytes.utf8("later"));
    }
    for (int round = 0; round < 20; round++) {
      assertThat(pending).hasSize(62);
      while (!pending.isEmpty()) {
        fail(false, notDone(Reason.NO_LEADER));
      }
      wide.tick();
    }
    Pending overtaking = pending.removeLast();
    pending.clear();
    overtaking.respond().complete(apply(overtaking.command()));
    wide.tick();
    assertThat(pending).hasSize(62);
  }

  @Test
  void occasionalReorderingKeepsWindowWide() {
    ClientSession wide = wideSession();
    for (int i = 0; i < 1000; i++) {
      var _ = wide.propose(Bytes.utf8("write"));
    }
    respond();
    int rounds = 0;
    for (; !pending.isEmpty(); rounds++) {
      List<Pending> round = new ArrayList<>(pending);
      pending.clear();
      if (round.size() > 50) {
        Collections.swap(round, 49, 50);
      }
      // A log applies the whole round before the client receives a response.
      List<Bytes> results = round.stream().map(one -> apply(one.command())).toList();
      for (int i = 0; i < round.size(); i++) {
        round.get(i).respond().complete(results.get(i));
      }
    }
    assertThat(machine.applied()).hasSize(1000);
    assertThat(rounds).isLessThanOrEqualTo(1000 / 50);
  }

  @Test
  void shrunkenWindowGrowsDuringOutage() {
    ClientSession wide = wideSession();
    loseFirstOfTwo(wide, 9);
    var third = wide.propose(Bytes.utf8("third"));
    fail(false, notDone(Reason.NO_LEADER));
    fail(false, notDone(Reason.NO_LEADER));
    wide.tick();
    assertThat(pending).hasSize(3);
    respondToAll();
    assertThat(third).isCompleted();
  }

  @Test
  void rejectionsWidenShrunkenWindow() {
    ClientSession wide = wideSession();
    loseFirstOfTwo(wide, 9);
    respondToAll();
    for (int i = 0; i < 10; i++) {
      var _ = wide.propose(Bytes.utf8("rejected"));
      fail(false, notDone(Reason.MEMBER_DISK_FULL));
    }
    for (int i = 0; i < 60; i++) {
      var _ = wide.propose(Bytes.utf8("later"));
    }
    assertThat(pending).hasSize(4 + 10);
  }

  /** Otherwise the window of a backlog could hold only calls that have too little time left. */
  @ParameterizedTest
  @MethodSource("seeds")
  void timeoutsWidenShrunkenWindow(long seed) {
    ClientSession wide = wideSession();
    loseFirstOfTwo(wide, 9);
    respondToAll();
    int size = 4;
    for (int round = new SplittableRandom(seed).nextInt(1, 8); round > 0; round--) {
      for (int i = 0; i < size; i++) {
        var _ = wide.propose(Bytes.utf8("too late"));
      }
      clock.advanceMillis(TIMES.timeouts().requestTimeoutMillis());
      while (!pending.isEmpty()) {
        fail(false, unknown());
      }
      size *= 2;
    }
    for (int i = 0; i < 1000; i++) {
      var _ = wide.propose(Bytes.utf8("later"));
    }
    assertThat(pending).hasSize(size);
  }

  @Test
  void shrunkenWindowStillDetectsLostCommand() {
    loseFirstOfTwo(session, 9);
    CompletableFuture<Bytes> later = propose("later");
    pending.clear();
    session.tick();
    respondToAll();
    session.tick();
    respondToAll();
    assertThat(later).isCompleted();
  }

  private ClientSession wideSession() {
    SessionLimits limits = LIMITS.withResultsMax(1000);
    return new ClientSession(
        (command, timeout) -> submit(command), limits, TIMES, clock, SessionTicker.NONE);
  }

  /** Keeps losing a command undetected, so the next is rejected. Both are then in flight. */
  private void loseFirstOfTwo(ClientSession client, int rejections) {
    var lost = client.propose(Bytes.utf8("lost"));
    respond();
    pending.clear();
    var next = client.propose(Bytes.utf8("next"));
    respond();
    for (int attempt = 2; attempt <= rejections; attempt++) {
      Pending last = pending.removeLast();
      pending.clear();
      last.respond().complete(apply(last.command()));
      client.tick();
    }
    assertThat(List.of(lost, next)).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void newCommandsWaitForPendingResend() {
    openSession();
    CompletableFuture<Bytes> a = propose("a");
    fail(false, notDone(Reason.OVERLOADED));
    fail(false, notDone(Reason.OVERLOADED));
    CompletableFuture<Bytes> b = propose("b");
    assertThat(pending).isEmpty();
    session.tick();
    respondToAll();
    assertThat(a).isCompletedWithValue(Bytes.utf8("2"));
    assertThat(b).isCompletedWithValue(Bytes.utf8("3"));
    assertThat(numbers()).containsExactly(2L, 2L, 2L, 3L);
  }

  /** The leader rejects the command as too large, which leaves a gap in the numbers. */
  @Test
  void rejectedCommandDoesNotBlockLaterOnes() {
    openSession();
    CompletableFuture<Bytes> before = propose("before");
    CompletableFuture<Bytes> large = propose("large");
    CompletableFuture<Bytes> after = propose("after");
    respond();
    fail(false, notDone(Reason.TOO_LARGE));
    respondToAll();
    Requests.assertNotDone(large, Reason.TOO_LARGE);
    assertThat(before).isCompletedWithValue(Bytes.utf8("2"));
    assertThat(after).isCompletedWithValue(Bytes.utf8("3"));
  }

  @Test
  void expiredCommandBlocksLaterOnesOnlyWhileInFlight() {
    openSession();
    CompletableFuture<Bytes> old = propose("old");
    clock.advanceMillis(4000);
    CompletableFuture<Bytes> young = propose("young");
    clock.advanceMillis(1000);
    fail(false, unknown());
    respondToAll();
    assertThat(Await.failure(old)).isInstanceOf(Unknown.class);
    assertThat(young).isCompletedWithValue(Bytes.utf8("2"));
  }

  @Test
  void secondFailureWaitsForNextTick() {
    openSession();
    CompletableFuture<Bytes> write = propose("a");
    fail(false, notDone(Reason.OVERLOADED));
    fail(false, notDone(Reason.OVERLOADED));
    assertThat(pending).isEmpty();
    session.tick();
    respond();
    assertThat(write).isCompleted();
  }

  @Test
  void expiredCommandsReportTheirOutcome() {
    openSession();
    CompletableFuture<Bytes> never = propose("a");
    CompletableFuture<Bytes> maybe = propose("b");
    clock.advanceMillis(5000);
    fail(false, notDone(Reason.NO_LEADER));
    fail(false, unknown());
    assertThat(Await.failure(never))
        .isInstanceOfSatisfying(
            NotDone.class, failure -> assertThat(failure.reason()).isEqualTo(Reason.NO_LEADER));
    assertThat(Await.failure(maybe)).isInstanceOf(Unknown.class);
  }

  @Test
  void reportsFullDiskImmediatelyUnlessOutcomeIsUnknown() {
    openSession();
    CompletableFuture<Bytes> rejected = propose("a");
    fail(false, notDone(Reason.NO_SPACE));
    Requests.assertNotDone(rejected, Reason.NO_SPACE);
    CompletableFuture<Bytes> maybe = propose("b");
    fail(true, unknown());
    fail(false, notDone(Reason.NO_SPACE));
    session.tick();
    respond();
    assertThat(maybe).isCompletedWithValue(Bytes.utf8("2"));
  }

  @Test
  void unknownOutcomeStaysUnknown() {
    openSession();
    CompletableFuture<Bytes> write = propose("a");
    fail(true, unknown());
    clock.advanceMillis(5000);
    fail(false, notDone(Reason.NO_LEADER));
    assertThat(Await.failure(write)).isInstanceOf(Unknown.class);
  }

  @Test
  void abandonedCommandIsNotAppliedLater() {
    openSession();
    CompletableFuture<Bytes> write = propose("late");
    Bytes late = pending.element().command();
    clock.advanceMillis(5000);
    fail(false, unknown());
    assertThat(Await.failure(write)).isInstanceOf(Unknown.class);
    CompletableFuture<Bytes> next = propose("next");
    respondToAll();
    apply(late);
    assertThat(next).isCompleted();
    assertThat(machine.applied()).containsExactly("first", "next");
  }

  @Test
  void limitsInFlightCommandsToResultsMax() {
    openSession();
    List<CompletableFuture<Bytes>> writes = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      writes.add(propose("w" + i));
    }
    assertThat(pending).hasSize(LIMITS.resultsMax());
    fail(false, unknown());
    for (int i = 1; i < LIMITS.resultsMax(); i++) {
      respond();
    }
    assertThat(pending).as("the oldest command blocks the others").hasSize(LIMITS.resultsMax());
    respondToAll();
    assertThat(writes).allSatisfy(write -> assertThat(write).isCompleted());
    assertThat(machine.applied()).hasSize(21).doesNotHaveDuplicates();
  }

  @Test
  void limitsPendingBytes() {
    NodeLimits.Queues queues = new NodeLimits.Queues(64 << 10, 1, 16, 1 << 20);
    NodeLimits times = new NodeLimits(queues, TIMES.applyBytesMax(), TIMES.timeouts());
    ClientSession small =
        new ClientSession(
            (command, timeout) -> submit(command), LIMITS, times, clock, SessionTicker.NONE);
    CompletableFuture<Bytes> taken = small.propose(Bytes.wrap(new byte[60 << 10]));
    CompletableFuture<Bytes> tooMuch = small.propose(Bytes.wrap(new byte[60 << 10]));
    Requests.assertNotDone(tooMuch, Reason.OVERLOADED);
    respondToAll();
    assertThat(taken).isCompleted();
    CompletableFuture<Bytes> again = small.propose(Bytes.wrap(new byte[60 << 10]));
    respondToAll();
    assertThat(again).isCompleted();
  }

  @Test
  void expiryFailsAmbiguousCommandsAndRetriesOthers() {
    openSession();
    CompletableFuture<Bytes> maybe = propose("maybe");
    fail(true, unknown());
    List<CompletableFuture<Bytes>> writes = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      writes.add(propose("w" + i));
    }
    apply(new SessionCommand.Close(1).encode());
    respond();
    CompletableFuture<Bytes> late = propose("late");
    assertThat(maybe).as("other commands are still in flight").isNotDone();
    respondToAll();
    assertThat(Await.failure(maybe)).isInstanceOf(Unknown.class);
    assertThat(writes).allSatisfy(write -> assertThat(write).isCompleted());
    assertThat(late).isCompleted();
    assertThat(machine.applied())
        .containsExactly("first", "maybe", "w0", "w1", "w2", "w3", "w4", "w5", "late");
  }

  @Test
  void reportsSessionExpiryAtDeadline() {
    openSession();
    CompletableFuture<Bytes> write = propose("a");
    apply(new SessionCommand.Close(1).encode());
    clock.advanceMillis(5000);
    respondToAll();
    Requests.assertNotDone(write, Reason.SESSION_EXPIRED);
    assertThat(machine.applied()).containsExactly("first");
  }

  @Test
  void idleClientSendsKeepAliveAndReplacesEveryExpiredSession() throws Exception {
    Rounds.Round<Integer> life =
        round -> {
          long id = index + 1;
          CompletableFuture<Bytes> write = propose("w");
          session.tick();
          respondToAll();
          assertThat(write).isCompletedWithValue(Bytes.utf8(String.valueOf(round)));
          assertThat(Rounds.drain(seen)).startsWith(new Open(LIMITS)).hasSize(2);
          for (int i = 1; i <= 3; i++) {
            clock.advanceMillis(999);
            session.tick();
            assertThat(seen).isEmpty();
            clock.advanceMillis(1);
            session.tick();
            session.tick();
            assertThat(Rounds.drain(seen)).containsExactly(new KeepAlive(id, 2, i * 1000L));
            respondToAll();
          }
          apply(new SessionCommand.Close(id).encode());
          clock.advanceMillis(1000);
          session.tick();
          respondToAll();
          return Rounds.drain(seen).size();
        };
    assertThat(Rounds.repeat(session, life, ".*ListMachine.*")).isEqualTo(1);
  }

  @Test
  void retriesFailedOpen() {
    CompletableFuture<Bytes> write = propose("a");
    fail(true, unknown());
    session.tick();
    fail(false, notDone(Reason.NO_LEADER));
    session.tick();
    respondToAll();
    assertThat(write).isCompletedWithValue(Bytes.utf8("1"));
  }

  @Test
  void commandIsNotDoneIfSessionCannotOpen() {
    CompletableFuture<Bytes> write = propose("a");
    clock.advanceMillis(5000);
    fail(false, notDone(Reason.NO_LEADER));
    session.tick();
    Requests.assertNotDone(write, Reason.NO_LEADER);
  }

  @Test
  void detectsClusterWithoutSessions() {
    CompletableFuture<Bytes> write = propose("a");
    pending.remove().respond().complete(Bytes.utf8("what?"));
    Requests.assertNotDone(write, Reason.STOPPED);
  }

  @Test
  void closeFailsQueuedCommandsAndClosesSession() {
    openSession();
    List<CompletableFuture<Bytes>> writes = new ArrayList<>();
    for (int i = 0; i <= LIMITS.resultsMax(); i++) {
      writes.add(propose("w" + i));
    }
    // The cluster does not respond yet, so this returns after its timeout.
    session.close();
    assertThat(pending).hasSize(LIMITS.resultsMax() + 1);
    Requests.assertNotDone(writes.getLast(), Reason.STOPPED);
    respondToAll();
    assertThat(session.closeAsync()).isCompleted();
    assertThat(writes.getFirst()).isCompleted();
    assertThat(sessions.openSessions()).isZero();
    Requests.assertNotDone(propose("late"), Reason.STOPPED);
    session.close();
  }
}
