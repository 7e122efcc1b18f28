package dev.balsa.node.driver;

import static dev.balsa.node.Requests.assertNotDone;
import static dev.balsa.node.Requests.assertResult;
import static dev.balsa.node.Requests.assertUnknown;
import static dev.balsa.node.Requests.proposal;
import static dev.balsa.node.Requests.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.log.LogSettings;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.node.Consistency;
import dev.balsa.node.ListMachine;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.RecordingTransport;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.NotDone.Reason;
import dev.balsa.node.Requests;
import dev.balsa.node.TestClock;
import dev.balsa.node.agents.ApplierMessage;
import dev.balsa.node.agents.ApplierMessage.Appended;
import dev.balsa.node.agents.ApplierMessage.Committed;
import dev.balsa.node.agents.ApplierMessage.Failed;
import dev.balsa.node.agents.ApplierMessage.Ready;
import dev.balsa.node.agents.Lifecycle;
import dev.balsa.node.agents.Mailbox;
import dev.balsa.node.agents.Mailboxes;
import dev.balsa.node.agents.NodeContext;
import dev.balsa.node.agents.NodeRequest.Proposal;
import dev.balsa.node.agents.NodeRequest.Query;
import dev.balsa.node.agents.Observers;
import dev.balsa.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApplierTest {
  @TempDir Path directory;

  private final TestClock clock = new TestClock();
  private final ListMachine machine = new ListMachine();
  private final Mailboxes mailboxes =
      new Mailboxes(new Mailbox<>(), new Mailbox<>(), new Mailbox<>(), new Mailbox<>());
  private final List<String> watched = new ArrayList<>();
  private final Observers observers =
      Observers.of(event -> {
        if (event instanceof NodeEvent.Applied(Entry entry, Bytes result)) {
          watched.add(entry.index() + "=" + result.utf8());
        }
      });
  private final Lifecycle lifecycle = new Lifecycle(1, observers);
  private SegmentedLog log;
  private Applier applier;

  @BeforeEach
  void open() throws IOException {
    log =
        SegmentedLog.open(FileDisk.at(directory), LogSettings.DEFAULT.withSizes(1 << 16, 1 << 12));
    NodeSettings settings =
        NodeSettings.of(1, new Configuration(List.of(1L)), 7)
            .withLimits(
                new NodeLimits(
                    NodeLimits.DEFAULT.queues(),
                    1024,
                    new NodeLimits.Timeouts(1000, 10_000, 50, 1000, 2000)));
    applier =
        new Applier(
            settings,
            null,
            log,
            machine,
            () -> {
              throw new AssertionError("only a repair needs the core's status");
            },
            new NodeContext(mailboxes, new RecordingTransport(), observers, clock, lifecycle));
  }

  @AfterEach
  void close() throws IOException {
    log.close();
  }

  private void append(long term, long firstIndex, String... commands) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (String command : commands) {
      EntryKind kind = command.isEmpty() ? EntryKind.NO_OP : EntryKind.COMMAND;
      entries.add(new Entry(firstIndex + entries.size(), term, kind, Bytes.utf8(command)));
    }
    log.append(new HardState(term, 1), entries);
    log.sync();
  }

  private void hand(ApplierMessage... mail) {
    mailboxes.applier().addAll(List.of(mail), true);
  }

  private void turnUntilIdle() {
    while (applier.doWork() > 0) {
      assertThat(lifecycle.isRunning()).isTrue();
    }
  }

  @Test
  void stopsAtCommandAboveItsBuild() throws IOException {
    append(1, 1, "a", ListMachine.NEWER.utf8(), "b");
    hand(new Committed(3));
    assertThatThrownBy(this::turnUntilIdle)
        .hasCauseInstanceOf(UnsupportedFormatException.class)
        .hasMessageContaining("entry 2");
    assertThat(machine.applied()).containsExactly("a");
    assertThat(applier.appliedIndex()).isEqualTo(1);
  }

  @Test
  void appliesOnlyUpToCommitIndex() throws IOException {
    append(1, 1, "", "a", "b", "c");
    hand(new Committed(3));
    turnUntilIdle();
    assertThat(machine.applied()).containsExactly("a", "b");
    assertThat(applier.appliedIndex()).isEqualTo(3);
    assertThat(watched).containsExactly("1=", "2=1", "3=2");
    hand(new Committed(4));
    turnUntilIdle();
    assertThat(machine.applied()).containsExactly("a", "b", "c");
  }

  @Test
  void ignoresLowerCommitIndex() throws IOException {
    append(1, 1, "a", "b");
    hand(new Committed(2), new Committed(1));
    turnUntilIdle();
    assertThat(applier.appliedIndex()).isEqualTo(2);
  }

  @Test
  void readsTheLogInBatchesOfBoundedSize() throws IOException {
    String large = "x".repeat(900);
    append(1, 1, large, large, large);
    hand(new Committed(3));
    assertThat(applier.doWork()).isEqualTo(2);
    assertThat(applier.appliedIndex()).isEqualTo(1);
    assertThat(applier.doWork()).isEqualTo(1);
    assertThat(applier.appliedIndex()).isEqualTo(2);
  }

  @Test
  void completesProposalsWithCommandResult() throws IOException {
    append(1, 1, "", "a", "b");
    Proposal a = proposal("a");
    Proposal b = proposal("b");
    hand(new Appended(2, 1, List.of(a, b)), new Committed(2));
    turnUntilIdle();
    assertResult(a, "1");
    assertThat(b).isNotDone();
    hand(new Committed(3));
    turnUntilIdle();
    assertResult(b, "2");
  }

  @Test
  void proposalOverwrittenByAnotherTermIsLost() throws IOException {
    append(2, 1, "other");
    Proposal proposal = proposal("mine");
    hand(new Appended(1, 1, List.of(proposal)), new Committed(1));
    turnUntilIdle();
    assertNotDone(proposal, Reason.LOST);
  }

  @Test
  void linearizableReadWaitsForIndex() throws IOException {
    append(1, 1, "a", "b");
    Query<List<String>> early = Requests.query(Consistency.LINEARIZABLE, machine::applied);
    hand(new Ready(2, 1, List.of(early)), new Committed(1));
    turnUntilIdle();
    assertThat(early).isNotDone();
    hand(new Committed(2));
    turnUntilIdle();
    assertThat(early).isCompletedWithValue(List.of("a", "b"));
    Query<String> late = query("late");
    hand(new Ready(2, 1, List.of(late)));
    turnUntilIdle();
    assertThat(late).isCompletedWithValue("late");
  }

  @Test
  void readRunsOnceALaterTermShowsThatItsIndexWasLost() throws IOException {
    append(1, 1, "a");
    Query<List<String>> early = Requests.query(Consistency.LINEARIZABLE, machine::applied);
    Query<String> ofNextLeader = query("next");
    hand(new Ready(9, 1, List.of(early)), new Ready(3, 2, List.of(ofNextLeader)), new Committed(1));
    turnUntilIdle();
    assertThat(early).isNotDone();
    append(2, 2, "");
    hand(new Committed(2));
    turnUntilIdle();
    assertThat(early).isCompletedWithValue(List.of("a"));
    assertThat(ofNextLeader).isNotDone();
    Query<String> late = query("late");
    hand(new Ready(9, 1, List.of(late)));
    turnUntilIdle();
    assertThat(late).isCompletedWithValue("late");
  }

  @Test
  void localReadCompletesImmediately() {
    Query<String> query = Requests.query(Consistency.LOCAL, () -> "now");
    hand(query);
    assertThat(applier.doWork()).isEqualTo(1);
    assertThat(query).isCompletedWithValue("now");
  }

  @Test
  void queryExceptionFailsOnlyThatRead() throws IOException {
    append(1, 1, "a");
    Query<String> bad =
        Requests.query(
            Consistency.LOCAL,
            () -> {
              throw new IllegalArgumentException("bad query");
            });
    hand(bad, new Committed(1));
    turnUntilIdle();
    assertThat(Await.failure(bad)).hasMessage("bad query");
    assertThat(machine.applied()).containsExactly("a");
  }

  @Test
  void b51ApplyExceptionPropagatesWithoutAcknowledgment() throws IOException {
    append(1, 1, "a", "poison", "b");
    Proposal poison = proposal("poison");
    hand(new Appended(2, 1, List.of(poison)), new Committed(3));
    assertThatThrownBy(applier::doWork)
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("the state machine cannot apply entry 2 of term 1: poisoned")
        .hasRootCauseMessage("poisoned");
    assertThat(applier.appliedIndex()).isEqualTo(1);
    assertThat(poison).isNotDone();
    lifecycle.fail(new IllegalStateException("poisoned"));
    applier.close();
    assertUnknown(poison);
    assertThat(machine.applied()).containsExactly("a");
  }

  @Test
  void b29RequestsTimeOut() throws IOException {
    append(1, 1, "a");
    Proposal proposal = proposal("a", clock.nanos() + 1_000_000_000);
    Query<String> read = query("r", clock.nanos() + 1_000_000_000);
    hand(new Appended(1, 1, List.of(proposal)), new Ready(1, 1, List.of(read)));
    turnUntilIdle();
    assertThat(applier.deadlineNanos()).isEqualTo(clock.nanos() + 50_000_000);
    clock.advanceMillis(999);
    turnUntilIdle();
    assertThat(proposal).isNotDone();
    clock.advanceMillis(50);
    turnUntilIdle();
    assertUnknown(proposal);
    assertNotDone(read, Reason.NO_LEADER);
  }

  @Test
  void completesRequestsThatFailedEarlier() {
    Proposal proposal = proposal("a");
    hand(new Failed(List.of(proposal), new NotDone(Reason.NO_LEADER, "there is no leader")));
    turnUntilIdle();
    assertNotDone(proposal, Reason.NO_LEADER);
  }

  @Test
  void failsOnCommittedEntryMissingFromLog() {
    hand(new Committed(1));
    assertThatThrownBy(applier::doWork)
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("entry 1 is committed but missing from the log");
  }

  @Test
  void closeCompletesAllRequests() {
    Proposal filed = proposal("filed");
    Query<String> waiting = query("waiting");
    hand(new Appended(1, 1, List.of(filed)), new Ready(1, 1, List.of(waiting)));
    turnUntilIdle();
    Proposal unread = proposal("unread");
    Query<String> local = query("local");
    Proposal ended = proposal("ended");
    hand(
        new Appended(2, 1, List.of(unread)),
        local,
        new Failed(List.of(ended), new NotDone(Reason.OVERLOADED, "too much")));
    lifecycle.stop();
    applier.close();
    assertUnknown(filed);
    assertNotDone(waiting, Reason.STOPPED);
    assertUnknown(unread);
    assertNotDone(local, Reason.STOPPED);
    assertNotDone(ended, Reason.OVERLOADED);
    assertThat(mailboxes.applier().add(new Committed(1))).isFalse();
  }
}
