package dev.balsa.node.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.Event;
import dev.balsa.core.HardState;
import dev.balsa.log.LogSettings;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.node.FaultyDisk;
import dev.balsa.node.ListMachine;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.RecordingTransport;
import dev.balsa.node.ScrubLimits;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.agents.ApplierMessage;
import dev.balsa.node.agents.Lifecycle;
import dev.balsa.node.agents.Mailbox;
import dev.balsa.node.agents.Mailboxes;
import dev.balsa.node.agents.NodeContext;
import dev.balsa.node.agents.NodeRequest;
import dev.balsa.node.agents.Observers;
import dev.balsa.node.agents.Quota;
import dev.balsa.node.agents.SnapshotterMessage;
import dev.balsa.node.snapshots.Scrubber;
import dev.balsa.node.snapshots.SnapshotMember;
import dev.balsa.node.snapshots.Snapshotter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailedReadsTest {
  private static final long SECOND = 1_000_000_000;

  @TempDir Path directory;

  private final Mailboxes mailboxes =
      new Mailboxes(new Mailbox<>(), new Mailbox<>(), new Mailbox<>(), new Mailbox<>());
  private final Observers observers = Observers.of(event -> {});
  private final List<Object> sent = new ArrayList<>();
  private final RecordingTransport transport = new RecordingTransport(sent);
  private long nowNanos;
  private final NodeContext context =
      new NodeContext(mailboxes, transport, observers, () -> nowNanos, new Lifecycle(1, observers));
  private FaultyDisk disk;
  private SegmentedLog log;
  private SnapshotMember member;

  @BeforeEach
  void open() throws IOException {
    disk = new FaultyDisk(FileDisk.at(directory));
    log =
        SegmentedLog.open(
            disk,
            LogSettings.DEFAULT
                .withSizes(1 << 16, 1 << 12)
                .withBatchBytesMax(1 << 16)
                .withTailBytesMax(0));
    for (int index = 1; index <= 100; index++) {
      Entry entry = new Entry(index, 1, EntryKind.COMMAND, Bytes.utf8("x".repeat(2000)));
      log.append(new HardState(1, 1), List.of(entry));
    }
    log.sync();
    log.applied(100);
    Snapshotter snapshotter =
        new Snapshotter(
            log,
            SnapshotLimits.DEFAULT,
            ScrubLimits.NEVER,
            null,
            NodeSettings.Files.DEFAULT,
            context,
            null);
    member = new SnapshotMember(log, mailboxes, transport, snapshotter);
    member.take(SnapshotMember.meta(5), new byte[100]);
    member.events();
  }

  @AfterEach
  void close() throws IOException {
    member.close();
  }

  @Test
  void scrubContinuesAfterFailedReadsAndStillFindsCorruption() throws IOException {
    Scrubber scrubber = new Scrubber(log, new ScrubLimits(1 << 20, 1000), 0);
    disk.readsFail = true;
    scrub(scrubber);
    disk.readsFail = false;
    scrub(scrubber);
    Path segment = directory.resolve("0000000001.segment");
    byte[] bytes = Files.readAllBytes(segment);
    bytes[20_000] ^= 1;
    Files.write(segment, bytes);
    assertThatThrownBy(() -> scrub(scrubber)).hasMessageContaining("found corrupt data");
    scrubber.close();
  }

  private static void scrub(Scrubber scrubber) throws IOException {
    for (int step = 0; step < 50; step++) {
      scrubber.step(scrubber.deadlineNanos());
    }
  }

  @Test
  void failedReadEndsOnlyTheTransfer() {
    Event failed = new Event.SnapshotSent(2, 5, false);
    disk.readsFail = true;
    member.hand(new SnapshotterMessage.Send(2));
    assertThat(member.events()).containsExactly(failed);
    disk.readsFail = false;
    transport.unreachable.add(2L);
    member.hand(new SnapshotterMessage.Send(2));
    transport.unreachable.clear();
    disk.readsFail = true;
    member.turn();
    assertThat(member.events()).containsExactly(failed);
    disk.readsFail = false;
    member.hand(new SnapshotterMessage.Send(2));
    assertThat(member.events()).isEmpty();
    assertThat(sent).hasSize(1);
  }

  @Test
  void readForFollowerIsRetriedUntilItHasFailedForAMinute() {
    LogWriter writer = new LogWriter(log, context, SECOND, entries -> {});
    for (int outage = 0; outage < 2; outage++) {
      disk.readsFail = true;
      for (int second = 0; second < 60; second++) {
        assertThat(read(writer)).isEmpty();
      }
      disk.readsFail = false;
      assertThat(read(writer)).hasSize(1);
      nowNanos += 10 * SECOND;
    }
    disk.readsFail = true;
    for (int second = 0; second < 60; second++) {
      read(writer);
    }
    assertThatThrownBy(() -> read(writer)).hasMessageContaining("Input/output error");
  }

  private List<Entry> read(LogWriter writer) {
    nowNanos += SECOND;
    mailboxes.logWriter().add(new Effect.ReadLog(2, 1, 1));
    writer.doWork();
    return ((Event.LogRead) member.events().getLast()).entries();
  }

  @Test
  void failedReadBackEndsOnlyTheSnapshot() {
    disk.readsFail = true;
    member.take(SnapshotMember.meta(7), new byte[100]);
    assertThat(log.snapshots().newest()).isEqualTo(SnapshotMember.meta(5));

    disk.readsFail = false;
    member.take(SnapshotMember.meta(7), new byte[100]);
    assertThat(log.snapshots().newest()).isEqualTo(SnapshotMember.meta(7));
  }

  @Test
  void readBackThatFailsForAMinuteStopsTheMember() {
    disk.readsFail = true;
    for (int second = 0; second < 60; second++) {
      member.take(SnapshotMember.meta(7), new byte[100]);
      nowNanos += SECOND;
    }

    assertThatThrownBy(() -> member.take(SnapshotMember.meta(7), new byte[100]))
        .hasMessageContaining("to verify it: Input/output error");
  }

  @Test
  void applierRetriesAReadUntilItHasFailedForAMinute() {
    Applier applier = newApplier();
    mailboxes.applier().add(new ApplierMessage.Committed(10));
    failReadsForAMinute(applier);
    disk.readsFail = false;
    nowNanos += 10 * SECOND;
    while (applier.doWork() > 0) {}
    assertThat(applier.appliedIndex()).isEqualTo(10);
    assertThat(applier.repairStatus()).isNull();

    mailboxes.applier().add(new ApplierMessage.Committed(20));
    failReadsForAMinute(applier);
    assertThatThrownBy(() -> failReadsForAMinute(applier))
        .hasMessageContaining("cannot read entry 11: Input/output error");
  }

  private void failReadsForAMinute(Applier applier) {
    disk.readsFail = true;
    for (int second = 0; second < 60; second++) {
      nowNanos += SECOND;
      applier.doWork();
      assertThat(applier.hasWork()).isFalse();
    }
  }

  /** The core ignores a snapshot that arrives during an election, but the applier restores it. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void applierThatIsAheadOfTheCoreReportsNoSnapshot(boolean coreInstallsIt) {
    Applier applier = newApplier();
    mailboxes.applier().add(new ApplierMessage.Restore(SnapshotMember.meta(3)));
    var request = new NodeRequest.TakeSnapshot(Long.MAX_VALUE, new Quota(1));
    mailboxes.applier().add(request);
    applier.doWork();
    member.turn();
    assertThat(applier.appliedIndex()).isEqualTo(5);
    assertThat(member.events()).isEmpty();
    assertThat(request).isNotDone();

    mailboxes
        .applier()
        .add(
            coreInstallsIt
                ? new ApplierMessage.Restore(SnapshotMember.meta(5))
                : new ApplierMessage.Committed(5));
    applier.doWork();
    member.turn();
    assertThat(request).isCompletedWithValue(5L);
  }

  private Applier newApplier() {
    return new Applier(
        NodeSettings.of(1, new Configuration(List.of(1L)), 7),
        null,
        log,
        new ListMachine(),
        () -> {
          throw new AssertionError("only a repair needs the core's status");
        },
        context);
  }
}
