package dev.balsa.node.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.Event;
import dev.balsa.core.HardState;
import dev.balsa.core.Message;
import dev.balsa.log.LogSettings;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.node.FaultyDisk;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.RecordingTransport;
import dev.balsa.node.agents.ConsensusMessage;
import dev.balsa.node.agents.Lifecycle;
import dev.balsa.node.agents.Mailbox;
import dev.balsa.node.agents.Mailboxes;
import dev.balsa.node.agents.NodeContext;
import dev.balsa.node.agents.Observers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogWriterTest {
  private static final LogSettings SETTINGS =
      LogSettings.DEFAULT
          .withSizes(1 << 16, 1 << 12)
          .withBatchBytesMax(1 << 16)
          .withTailBytesMax(0);

  private static final long PAUSE_NANOS = 800_000_000;

  @TempDir Path directory;

  private final List<Object> record = new ArrayList<>();
  private final Mailboxes mailboxes =
      new Mailboxes(new Mailbox<>(), new Mailbox<>(), new Mailbox<>(), new Mailbox<>());
  private final Observers observers =
      Observers.of(event -> {
        switch (event) {
          case NodeEvent.Persisted(Effect.Persist write) ->
              record.add("persisted " + write.sequence());
          case NodeEvent.DiskFull(boolean full) -> record.add(full ? "full" : "room");
          default -> {}
        }
      });
  private long nowNanos;
  private final NodeContext context =
      new NodeContext(
          mailboxes,
          new RecordingTransport(record),
          observers,
          () -> nowNanos,
          new Lifecycle(1, observers));
  private FaultyDisk disk;
  private SegmentedLog log;
  private LogWriter writer;

  @BeforeEach
  void open() throws IOException {
    disk = new FaultyDisk(FileDisk.at(directory));
    log = SegmentedLog.open(disk, SETTINGS);
    writer = new LogWriter(log, context, PAUSE_NANOS, entries -> {});
  }

  @AfterEach
  void close() throws IOException {
    log.close();
  }

  private static Message response(long index) {
    return new Message.AppendEntriesResponse(1, 2, 1, 1, true, 0, index, 0, 0);
  }

  private static Entry entry(long index, long term) {
    return new Entry(index, term, EntryKind.COMMAND, Bytes.utf8("e" + index));
  }

  private static Effect.Persist write(long sequence, long... indexes) {
    List<Entry> entries = new ArrayList<>();
    List<Message> thenSend = new ArrayList<>();
    for (long index : indexes) {
      entries.add(entry(index, 1));
      thenSend.add(response(index));
    }
    return new Effect.Persist(
        sequence, sequence == 1 ? new HardState(1, 2) : null, entries, thenSend);
  }

  private List<ConsensusMessage> done() {
    List<ConsensusMessage> mail = new ArrayList<>();
    mailboxes.consensus().drain(mail);
    return mail;
  }

  @Test
  void doesNothingWithoutWork() {
    int syncs = disk.syncs.get();
    assertThat(writer.doWork()).isZero();
    assertThat(disk.syncs).hasValue(syncs);
    assertThat(writer.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void batchUsesOneSyncAndSendsInOrder() throws IOException {
    mailboxes.logWriter().addAll(List.of(write(1, 1), write(2, 2, 3), write(3, 4)), true);
    int syncs = disk.syncs.get();
    assertThat(writer.doWork()).isEqualTo(3);
    assertThat(disk.syncs.get() - syncs).isEqualTo(1);
    assertThat(record)
        .containsExactly(
            "persisted 1",
            RecordingTransport.sent(response(1)),
            "persisted 2",
            RecordingTransport.sent(response(2)),
            RecordingTransport.sent(response(3)),
            "persisted 3",
            RecordingTransport.sent(response(4)));
    assertThat(done()).containsExactly(new ConsensusMessage.Done(new Event.Persisted(3)));
    assertThat(log.durableIndex()).isEqualTo(4);
  }

  @Test
  void writesSurviveRestart() throws IOException {
    mailboxes.logWriter().addAll(List.of(write(1, 1, 2), write(2, 3)), true);
    writer.doWork();
    log.close();
    log = SegmentedLog.open(FileDisk.at(directory), SETTINGS);
    assertThat(log.recovered().hardState()).isEqualTo(new HardState(1, 2));
    assertThat(log.recovered().lastIndex()).isEqualTo(3);
  }

  @Test
  void batchCanTruncateAndAppend() throws IOException {
    Effect.Persist cut =
        new Effect.Persist(2, new HardState(2, 0), List.of(entry(2, 2)), List.of());
    mailboxes.logWriter().addAll(List.of(write(1, 1, 2, 3), cut), true);
    writer.doWork();
    assertThat(log.read(1, 1000)).containsExactly(entry(1, 1), entry(2, 2));
  }

  @Test
  void readsEntriesAfterBatchWrites() {
    mailboxes.logWriter().addAll(List.of(write(1, 1, 2, 3)), true);
    writer.doWork();
    done();
    mailboxes
        .logWriter()
        .addAll(
            List.of(
                new Effect.ReadLog(3, 2, 1),
                write(2, 4),
                new Effect.ReadLog(2, 4, 1000),
                new Effect.ReadLog(2, 9, 1000)),
            true);
    assertThat(writer.doWork()).isEqualTo(4);
    assertThat(done())
        .containsExactly(
            new ConsensusMessage.Done(new Event.Persisted(2)),
            new ConsensusMessage.Done(new Event.LogRead(3, 2, List.of(entry(2, 1)))),
            new ConsensusMessage.Done(new Event.LogRead(2, 4, List.of(entry(4, 1)))),
            new ConsensusMessage.Done(new Event.LogRead(2, 9, List.of())));
  }

  @Test
  void messagesWithoutAWriteNeedNoSync() {
    Effect.Persist onlyMessages = new Effect.Persist(1, null, List.of(), List.of(response(1)));
    mailboxes.logWriter().add(onlyMessages);
    int syncs = disk.syncs.get();
    writer.doWork();
    assertThat(disk.syncs).hasValue(syncs);
    assertThat(record).containsExactly("persisted 1", RecordingTransport.sent(response(1)));
    assertThat(done()).containsExactly(new ConsensusMessage.Done(new Event.Persisted(1)));
  }

  @Test
  void b23NothingIsAcknowledgedWhenTheSyncFails() {
    disk.syncError = "Input/output error";
    mailboxes.logWriter().addAll(List.of(write(1, 1), new Effect.ReadLog(2, 1, 1000)), true);
    assertThatThrownBy(writer::doWork)
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining("Input/output error");
    assertThat(record).isEmpty();
    assertThat(done()).isEmpty();
  }

  /** Marks the disk as full and writes until the writer reports it. */
  private long fillDisk() {
    disk.full = true;
    long index = 0;
    while (!record.contains("full")) {
      index++;
      mailboxes.logWriter().add(write(index, index));
      writer.doWork();
    }
    return index;
  }

  @Test
  void reportsFullDiskWhileSpaceRemains() {
    long last = fillDisk();
    assertThat(log.durableIndex()).isEqualTo(last);
    ConsensusMessage told = done().getLast();
    assertThat(told).isInstanceOf(ConsensusMessage.Done.class);
    Event.DiskFull full = (Event.DiskFull) ((ConsensusMessage.Done) told).event();
    assertThat(full.spareBytes()).isEqualTo(log.remainingBytes() / 4).isGreaterThan(4096);
    assertThat(record)
        .endsWith("persisted " + last, RecordingTransport.sent(response(last)), "full");
    assertThat(writer.deadlineNanos()).isEqualTo(PAUSE_NANOS);
  }

  @Test
  void defersWritesUntilSpaceIsAvailable() throws IOException {
    long last = fillDisk();
    do {
      last++;
      record.clear();
      done();
      mailboxes.logWriter().add(write(last, last));
      writer.doWork();
    } while (log.durableIndex() == last);
    assertThat(record).isEmpty();
    assertThat(done()).containsExactly(new ConsensusMessage.Done(new Event.DiskFull(0)));

    nowNanos += PAUSE_NANOS;
    mailboxes.logWriter().add(new Effect.ReadLog(2, 1, 1));
    assertThat(writer.doWork()).isEqualTo(1);
    assertThat(record).isEmpty();
    assertThat(done())
        .containsExactly(new ConsensusMessage.Done(new Event.LogRead(2, 1, List.of(entry(1, 1)))));

    disk.full = false;
    assertThat(writer.doWork()).isZero();
    nowNanos += PAUSE_NANOS;
    assertThat(writer.doWork()).isEqualTo(1);
    assertThat(record)
        .containsExactly("persisted " + last, RecordingTransport.sent(response(last)), "room");
    assertThat(done())
        .containsExactly(
            new ConsensusMessage.Done(new Event.Persisted(last)),
            new ConsensusMessage.Done(new Event.DiskHasRoom()));
    assertThat(writer.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
    log.close();
    log = SegmentedLog.open(disk, SETTINGS);
    assertThat(log.recovered().lastIndex()).isEqualTo(last);
  }

  @Test
  void reportsFullDiskOnOpen() throws IOException {
    long last = fillDisk();
    log.close();
    log = SegmentedLog.open(disk, SETTINGS);
    assertThat(log.recovered().lastIndex()).isEqualTo(last);
    done();
    record.clear();
    writer = new LogWriter(log, context, PAUSE_NANOS, entries -> {});
    assertThat(record).containsExactly("full");
    assertThat(done()).hasSize(1);
  }

  @Test
  void closedWriterRejectsWrites() {
    writer.close();
    assertThat(mailboxes.logWriter().add(write(1, 1))).isFalse();
  }
}
