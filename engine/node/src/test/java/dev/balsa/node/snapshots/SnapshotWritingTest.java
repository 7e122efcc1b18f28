package dev.balsa.node.snapshots;

import static dev.balsa.node.snapshots.SnapshotMember.meta;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Event;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.disk.ByteRange;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.RecordingTransport;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.TestClock;
import dev.balsa.node.agents.DedicatedThreads;
import dev.balsa.node.agents.Observers;
import dev.balsa.node.agents.SnapshotterMessage;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the snapshotter's behavior during a slow snapshot write. */
class SnapshotWritingTest {
  private static final SnapshotLimits LIMITS = new SnapshotLimits(1024, 0, 1024, 4, 100, 1000);

  private static final int CONTENT_BYTES = 5_000;

  /** The file offset of the first chunk. */
  private static final int FIRST_CHUNK = 600;

  @TempDir Path directory;

  private final TestClock clock = new TestClock();
  private final Queue<Runnable> begun = new ArrayDeque<>();
  private SnapshotMember member;

  private void open(@Nullable Executor writer) throws IOException {
    member = open("member", LIMITS, writer);
  }

  private SnapshotMember open(String name, SnapshotLimits limits, @Nullable Executor writer)
      throws IOException {
    return SnapshotMember.open(directory.resolve(name), limits, Observers.of(), clock, writer);
  }

  @AfterEach
  void close() throws IOException {
    member.close();
  }

  private static byte[] content(int fill) {
    byte[] content = new byte[CONTENT_BYTES];
    Arrays.fill(content, (byte) fill);
    return content;
  }

  private void writeNext() {
    begun.remove().run();
    member.turn();
  }

  @Test
  void snapshotTakesEffectOnceWritten() throws IOException {
    open(begun::add);
    member.take(meta(2), content(2));
    assertThat(member.events()).isEmpty();
    assertThat(member.log().snapshots().newest()).isNull();
    writeNext();
    assertThat(member.events()).containsExactly(new Event.SnapshotTaken(meta(2), 2, false));
    assertThat(member.content()).isEqualTo(content(2));
  }

  @Test
  void writesSequentiallyAndSkipsSupersededSnapshots() throws IOException {
    open(begun::add);
    member.take(meta(2), content(2));
    member.take(meta(3), content(3));
    member.take(meta(4), content(4));
    assertThat(begun).hasSize(1);
    writeNext();
    writeNext();
    assertThat(begun).isEmpty();
    assertThat(member.events())
        .containsExactly(
            new Event.SnapshotTaken(meta(2), 2, false), new Event.SnapshotTaken(meta(4), 4, false));
  }

  @Test
  void sendsPreviousSnapshotDuringWrite() throws IOException {
    open(begun::add);
    member.take(meta(2), content(2));
    writeNext();
    member.take(meta(5), content(5));
    member.hand(new SnapshotterMessage.Send(2));
    assertThat(member.transport().taken())
        .isNotEmpty()
        .allMatch(sent -> sent.toString().contains("index=2"));
  }

  @Test
  void discardsSnapshotOlderThanReceivedOne() throws IOException {
    open(begun::add);
    member.take(meta(3), content(3));
    SnapshotMember leader = open("leader", LIMITS, null);
    leader.take(meta(9), content(9));
    leader.hand(new SnapshotterMessage.Send(1));
    while (member.log().snapshots().newest() == null) {
      carry(leader, 2, member);
      carry(member, 1, leader);
    }
    leader.close();
    member.events();
    writeNext();
    assertThat(member.events()).isEmpty();
    assertThat(member.content()).isEqualTo(content(9));
    assertThat(files().stream().filter(file -> file.contains("snapshot"))).hasSize(1);
  }

  /** Corrupts the snapshot being sent, and then lets the follower request its end. */
  private void continueWithCorruption(SnapshotMeta sent, long sizeBytes) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(file(sent), "rw")) {
      for (int at = FIRST_CHUNK; at < FIRST_CHUNK + CONTENT_BYTES; at += 50) {
        file.seek(at);
        file.write('!');
      }
    }
    member.hand(
        new SnapshotterMessage.Response(
            2,
            new PeerMessage.SnapshotChunkResponse(
                sent.index(), 0, 0, List.of(new ByteRange(sizeBytes - 1000, sizeBytes)), false)));
  }

  private File file(SnapshotMeta meta) throws IOException {
    String index = String.format(Locale.ROOT, "%016x", meta.index());
    String name = files().stream().filter(file -> file.contains(index)).findAny().orElseThrow();
    return directory.resolve("member").resolve(name).toFile();
  }

  @Test
  void corruptOldSnapshotAbortsOnlyItsTransfer() throws IOException {
    open(null);
    member.take(meta(2), content(2));
    long sizeBytes = member.sizeBytes();
    member.hand(new SnapshotterMessage.Send(2));
    member.take(meta(5), content(5));
    member.events();
    continueWithCorruption(meta(2), sizeBytes);
    assertThat(member.events()).containsExactly(new Event.SnapshotSent(2, 2, false));
    member.hand(new SnapshotterMessage.Send(2));
    assertThat(member.transport().taken().getLast().toString()).contains("index=5");
  }

  @Test
  void corruptLatestSnapshotFailsNode() throws IOException {
    open(null);
    member.take(meta(2), content(2));
    member.hand(new SnapshotterMessage.Send(2));
    assertThatThrownBy(() -> continueWithCorruption(meta(2), member.sizeBytes()))
        .hasCauseInstanceOf(CorruptSnapshotException.class);
  }

  private static void carry(SnapshotMember from, long id, SnapshotMember to) {
    List<Object> all = from.transport().taken();
    assertThat(all).as("messages in flight").isNotEmpty();
    for (Object one : all) {
      switch (((RecordingTransport.Sent) one).message()) {
        case PeerMessage.SnapshotChunk piece -> to.hand(new SnapshotterMessage.Chunk(id, piece));
        case PeerMessage.SnapshotChunkResponse response ->
            to.hand(new SnapshotterMessage.Response(id, response));
        default -> throw new AssertionError(one);
      }
    }
  }

  private List<String> files() throws IOException {
    try (Stream<Path> all = Files.list(directory.resolve("member"))) {
      return all.map(file -> file.getFileName().toString()).toList();
    }
  }

  @Test
  void exceptionFromStateFailsNode() throws IOException {
    open(begun::add);
    RuntimeException broken = new IllegalArgumentException("broken");
    member.hand(
        new SnapshotterMessage.Take(
            meta(2),
            out -> {
              throw broken;
            },
            0));
    assertThatThrownBy(this::writeNext).isSameAs(broken);
    member.hand(
        new SnapshotterMessage.Take(
            meta(3),
            out -> {
              throw new IOException("unreadable");
            },
            0));
    assertThatThrownBy(this::writeNext)
        .isInstanceOf(UncheckedIOException.class)
        .hasMessage("cannot write or read a snapshot: unreadable");
  }

  @Test
  void closeCancelsWriteInProgress() throws IOException, InterruptedException {
    CountDownLatch writes = new CountDownLatch(1);
    member =
        open(
            "member",
            LIMITS.withWriteBytesPerSecond(64 << 10),
            DedicatedThreads.snapshotWriter("a-snapshot-writer"));
    member.hand(
        new SnapshotterMessage.Take(
            meta(2),
            out -> {
              while (true) {
                // A full chunk would cause a 16-second pause before the countdown.
                out.write(new byte[ThrottledOutputStream.CHUNK_BYTES / 2]);
                writes.countDown();
              }
            },
            0));
    writes.await();
    member.snapshotter().close();
    assertThat(files()).noneMatch(file -> file.contains("snapshot"));
  }

  @Test
  void closeDoesNotWaitForUnstartedWrite() throws IOException {
    open(begun::add);
    member.take(meta(2), content(2));
    member.snapshotter().close();
    begun.remove().run();
    assertThat(member.log().snapshots().newest()).isNull();
  }
}
