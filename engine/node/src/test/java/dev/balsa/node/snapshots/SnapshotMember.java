package dev.balsa.node.snapshots;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.Event;
import dev.balsa.core.HardState;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.LogSettings;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotReader;
import dev.balsa.node.FileBackedState;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.RecordingTransport;
import dev.balsa.node.ScrubLimits;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.TestClock;
import dev.balsa.node.agents.ConsensusMessage;
import dev.balsa.node.agents.Lifecycle;
import dev.balsa.node.agents.Mailbox;
import dev.balsa.node.agents.Mailboxes;
import dev.balsa.node.agents.NodeContext;
import dev.balsa.node.agents.Observers;
import dev.balsa.node.agents.SnapshotterMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The manually stepped snapshotter of a member with nine entries. */
public record SnapshotMember(
    SegmentedLog log, Mailboxes mailboxes, RecordingTransport transport, Snapshotter snapshotter) {
  public void take(SnapshotMeta meta, byte[] content) {
    hand(new SnapshotterMessage.Take(meta, out -> out.write(content), 0));
  }

  public void hand(SnapshotterMessage mail) {
    mailboxes.snapshotter().add(mail);
    turn();
  }

  public void turn() {
    while (snapshotter.doWork() > 0) {}
  }

  public List<Event> events() {
    List<ConsensusMessage> mail = new ArrayList<>();
    mailboxes.consensus().drain(mail);
    return mail.stream().map(piece -> ((ConsensusMessage.Done) piece).event()).toList();
  }

  public byte[] content() throws IOException {
    try (SnapshotReader reader = log.snapshots().openNewest()) {
      return reader.content().readAllBytes();
    }
  }

  public long sizeBytes() throws IOException {
    try (SnapshotReader reader = log.snapshots().openNewest()) {
      return reader.sizeBytes();
    }
  }

  /** Returns the metadata of a snapshot at the given index. */
  public static SnapshotMeta meta(long index) {
    return new SnapshotMeta(index, 1, new Configuration(List.of(1L, 2L, 3L)));
  }

  public static SnapshotMember open(
      Path home, SnapshotLimits limits, Observers observers, TestClock clock) throws IOException {
    return open(home, limits, observers, clock, null);
  }

  public static SnapshotMember open(
      Path home,
      SnapshotLimits limits,
      Observers observers,
      TestClock clock,
      @Nullable Executor writer)
      throws IOException {
    return open(home, limits, observers, clock, writer, null);
  }

  static SnapshotMember open(
      Path home,
      SnapshotLimits limits,
      Observers observers,
      TestClock clock,
      @Nullable Executor writer,
      @Nullable FileBackedState fileBackedState)
      throws IOException {
    SegmentedLog log =
        SegmentedLog.open(
            FileDisk.at(Files.createDirectories(home)),
            LogSettings.DEFAULT.withSizes(1 << 16, 1 << 12).withSnapshotChunkBytes(2048));
    log.append(
        new HardState(1, 1),
        LongStream.rangeClosed(log.lastIndex() + 1, 9)
            .mapToObj(index -> new Entry(index, 1, EntryKind.COMMAND, Bytes.utf8("a")))
            .toList());
    log.sync();
    Mailboxes mailboxes =
        new Mailboxes(new Mailbox<>(), new Mailbox<>(), new Mailbox<>(), new Mailbox<>());
    RecordingTransport transport = new RecordingTransport();
    Snapshotter snapshotter =
        new Snapshotter(
            log,
            limits,
            ScrubLimits.NEVER,
            fileBackedState,
            NodeSettings.Files.DEFAULT,
            new NodeContext(mailboxes, transport, observers, clock, new Lifecycle(1, observers)),
            writer);
    return new SnapshotMember(log, mailboxes, transport, snapshotter);
  }

  public void close() throws IOException {
    snapshotter.close();
    log.close();
  }
}
