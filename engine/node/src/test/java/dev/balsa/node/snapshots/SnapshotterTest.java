package dev.balsa.node.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.Event;
import dev.balsa.core.HardState;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.LogSettings;
import dev.balsa.log.disk.ByteRange;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotReader;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.PeerMessage;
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
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests snapshot transfer, rate limiting and resumption with a manually stepped snapshotter. */
class SnapshotterTest {
  private static final int CHUNK = 1024;
  private static final int CONTENT = 100 * CHUNK;
  private static final SnapshotLimits FAST = new SnapshotLimits(1024, 0, CHUNK, 4, 100, 1000);
  private static final SnapshotMeta META =
      new SnapshotMeta(2, 1, new Configuration(List.of(1L, 2L, 3L)));

  @TempDir Path directory;

  private final TestClock clock = new TestClock();
  private final RecordingTransport transport = new RecordingTransport();
  private final Mailboxes mailboxes =
      new Mailboxes(new Mailbox<>(), new Mailbox<>(), new Mailbox<>(), new Mailbox<>());
  private SegmentedLog log;
  private Snapshotter snapshotter;

  @BeforeEach
  void open() throws IOException {
    log =
        SegmentedLog.open(FileDisk.at(directory), LogSettings.DEFAULT.withSizes(1 << 16, 1 << 12));
    log.append(
        new HardState(1, 1),
        List.of(
            new Entry(1, 1, EntryKind.COMMAND, Bytes.utf8("a")),
            new Entry(2, 1, EntryKind.COMMAND, Bytes.utf8("b"))));
    log.sync();
  }

  @AfterEach
  void close() throws IOException {
    snapshotter.close();
    log.close();
  }

  private void start(SnapshotLimits limits) {
    snapshotter =
        new Snapshotter(
            log,
            limits,
            ScrubLimits.NEVER,
            null,
            NodeSettings.Files.DEFAULT,
            new NodeContext(
                mailboxes, transport, Observers.of(), clock, new Lifecycle(1, Observers.of())),
            null);
    hand(new SnapshotterMessage.Take(META, out -> out.write(new byte[CONTENT]), 0));
    assertThat(events()).containsExactly(new Event.SnapshotTaken(META, 2, false));
  }

  private void hand(SnapshotterMessage mail) {
    mailboxes.snapshotter().add(mail);
    turn();
  }

  private void turn() {
    while (snapshotter.doWork() > 0) {}
  }

  private List<Event> events() {
    List<ConsensusMessage> mail = new ArrayList<>();
    mailboxes.consensus().drain(mail);
    return mail.stream().map(piece -> ((ConsensusMessage.Done) piece).event()).toList();
  }

  private List<PeerMessage.SnapshotChunk> sentTo(long member) {
    List<PeerMessage.SnapshotChunk> chunks = new ArrayList<>();
    for (Object sent : transport.taken()) {
      if (sent instanceof RecordingTransport.Sent(long to, PeerMessage.SnapshotChunk chunk)
          && to == member) {
        chunks.add(chunk);
      }
    }
    return chunks;
  }

  @Test
  void olderSnapshotReplacesAbandonedTransfer() {
    start(FAST);
    piece(2, 9, 0);
    assertThat(accepted()).isEqualTo(9);
    piece(3, 8, 0);
    assertThat(accepted()).as("while the newer one is being sent").isZero();
    clock.advanceMillis(FAST.sending().resendMillis());
    piece(3, 8, 0);
    assertThat(accepted()).isEqualTo(8);
    piece(2, 9, 0);
    assertThat(accepted()).as("the newer one wins again").isEqualTo(9);
  }

  private void piece(long from, long index, long position) {
    SnapshotMeta meta = new SnapshotMeta(index, 1, META.configuration());
    // One byte is too little to verify the chunk.
    Bytes bytes = Bytes.wrap(new byte[1]);
    PeerMessage.SnapshotSizes sizes = new PeerMessage.SnapshotSizes(CONTENT, 0, 0);
    hand(
        new SnapshotterMessage.Chunk(
            from, new PeerMessage.SnapshotChunk(1, meta, sizes, position, bytes)));
  }

  /** Returns the snapshot index of the last acknowledged chunk, or 0. */
  private long accepted() {
    long index = 0;
    for (Object sent : transport.taken()) {
      if (sent instanceof RecordingTransport.Sent(long to, PeerMessage.SnapshotChunkResponse r)) {
        index = r.index();
      }
    }
    return index;
  }

  /** Acknowledges all bytes before the given position. */
  private void respond(long from, long position, boolean durable) {
    List<ByteRange> wanted = durable ? List.of() : List.of(new ByteRange(position, sizeBytes()));
    hand(
        new SnapshotterMessage.Response(
            from,
            new PeerMessage.SnapshotChunkResponse(
                META.index(), position, position, wanted, durable)));
  }

  private long sizeBytes() {
    try (SnapshotReader reader = log.snapshots().openNewest()) {
      return reader.sizeBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Acknowledges every chunk immediately for the given time, and returns the bytes sent to each
   * follower.
   */
  private Map<Long, Long> exchange(long millis) {
    Map<Long, Long> bytes = new TreeMap<>();
    for (long passed = 0; passed < millis; passed++) {
      boolean more = true;
      while (more) {
        more = false;
        for (Object sent : transport.taken()) {
          if (sent instanceof RecordingTransport.Sent(long to, PeerMessage.SnapshotChunk chunk)) {
            bytes.merge(to, (long) chunk.bytes().length(), Long::sum);
            long end = chunk.position() + chunk.bytes().length();
            respond(to, end, end == chunk.sizes().totalBytes());
            more = true;
          }
        }
      }
      clock.advanceMillis(1);
      turn();
    }
    return bytes;
  }

  @Test
  void unlimitedTransferCompletesImmediately() {
    start(FAST);
    hand(new SnapshotterMessage.Send(2));
    assertThat(exchange(1).get(2L)).isGreaterThan(CONTENT);
    assertThat(events()).containsExactly(new Event.SnapshotSent(2, 2, true));
  }

  @Test
  void respectsSendRate() {
    start(FAST.withSendBytesPerSecond(20 * CHUNK));
    hand(new SnapshotterMessage.Send(2));
    assertThat(exchange(1000).get(2L)).isBetween(20L * CHUNK, 21L * CHUNK);
    assertThat(exchange(1000).get(2L)).isBetween(19L * CHUNK, 21L * CHUNK);
    exchange(3500);
    assertThat(events()).containsExactly(new Event.SnapshotSent(2, 2, true));
  }

  /** Otherwise, a leader that is busy with its files would send one chunk per step of a job. */
  @Test
  void makesUpForTimeSpentOnOtherWork() {
    start(FAST.withSendBytesPerSecond(100 * CHUNK));
    hand(new SnapshotterMessage.Send(2));
    respond(2, CHUNK, false);
    assertThat(sentTo(2)).hasSize(1);
    SnapshotMeta next = new SnapshotMeta(3, 1, META.configuration());
    hand(new SnapshotterMessage.Take(next, out -> clock.advanceMillis(35), 0));
    assertThat(sentTo(2)).hasSize(3);
  }

  @Test
  void followersShareRateEqually() {
    start(FAST.withSendBytesPerSecond(40 * CHUNK));
    hand(new SnapshotterMessage.Send(2));
    hand(new SnapshotterMessage.Send(3));
    Map<Long, Long> bytes = exchange(1000);
    assertThat(bytes.get(2L) + bytes.get(3L)).isBetween(40L * CHUNK, 41L * CHUNK);
    assertThat(bytes.get(2L)).isBetween(19L * CHUNK, 21L * CHUNK);
  }

  @Test
  void throttlingIsNotStall() {
    start(FAST.withSendBytesPerSecond(8 * CHUNK));
    hand(new SnapshotterMessage.Send(2));
    exchange(10_000);
    assertThat(events()).isEmpty();
  }

  @Test
  void abandonsUnresponsiveFollowerAtLowRate() {
    start(FAST.withSendBytesPerSecond(8 * CHUNK));
    hand(new SnapshotterMessage.Send(2));
    for (int millis = 0; millis < 1100; millis++) {
      clock.advanceMillis(1);
      turn();
    }
    assertThat(events()).containsExactly(new Event.SnapshotSent(2, 2, false));
  }

  @Test
  void resumesAfterLostConnection() {
    start(FAST);
    hand(new SnapshotterMessage.Send(2));
    assertThat(sentTo(2)).hasSize(1);
    respond(2, 50 * CHUNK, false);
    assertThat(sentTo(2)).extracting(PeerMessage.SnapshotChunk::position).contains(50L * CHUNK);
    hand(new SnapshotterMessage.Lost(2));
    assertThat(events()).containsExactly(new Event.SnapshotSent(2, 2, false));
    hand(new SnapshotterMessage.Send(2));
    assertThat(sentTo(2)).extracting(PeerMessage.SnapshotChunk::position).containsExactly(0L);
    respond(2, 50 * CHUNK, false);
    assertThat(sentTo(2))
        .extracting(PeerMessage.SnapshotChunk::position)
        .containsExactly(50L * CHUNK, 51L * CHUNK, 52L * CHUNK, 53L * CHUNK);
  }

  @Test
  void startsSoonAfterFollowerConnects() {
    start(FAST);
    transport.unreachable.add(2L);
    hand(new SnapshotterMessage.Send(2));
    clock.advanceMillis(FAST.sending().resendMillis());
    turn();
    assertThat(sentTo(2)).isEmpty();
    assertThat(snapshotter.deadlineNanos() - clock.nanos()).isEqualTo(10_000_000);
    transport.unreachable.clear();
    turn();
    assertThat(sentTo(2)).extracting(PeerMessage.SnapshotChunk::position).containsExactly(0L);
  }

  @Test
  void lowSpaceEndsCatchUpsThatRetainTooMuch() {
    start(FAST.withSpace(FAST.space().withLowSpaceRetainedBytes(log.bytesAfter(0) - 1)));
    hand(new SnapshotterMessage.Discard(2));
    assertThat(events()).containsExactly(new Event.SnapshotTaken(META, 2, true));
  }

  @Test
  void lowSpaceDiscardsAllCoveredEntries() {
    start(FAST);
    hand(new SnapshotterMessage.Discard(1));
    assertThat(events()).isEmpty();
    hand(new SnapshotterMessage.Discard(2));
    assertThat(events()).containsExactly(new Event.SnapshotTaken(META, 2, false));
  }
}
