package dev.balsa.node.snapshots;

import static dev.balsa.node.snapshots.SnapshotMember.meta;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.HardState;
import dev.balsa.log.disk.ByteRange;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.RecordingTransport;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.TestClock;
import dev.balsa.node.agents.Observers;
import dev.balsa.node.agents.SnapshotterMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the sender of a snapshot handles responses. */
public class SnapshotResponsesTest {
  private static final int CHUNK = 1024;
  private static final SnapshotLimits LIMITS = new SnapshotLimits(1024, 0, CHUNK, 4, 100, 1000);

  @TempDir Path directory;

  private final TestClock clock = new TestClock();
  private SnapshotMember leader;

  @BeforeEach
  void open() throws IOException {
    leader = SnapshotMember.open(directory, LIMITS, Observers.of(), clock);
    byte[] content = new byte[200 * CHUNK];
    new Random(4711).nextBytes(content);
    leader.take(meta(5), content);
    leader.events();
    leader.hand(new SnapshotterMessage.Send(2));
    leader.transport().taken();
  }

  @AfterEach
  void close() throws IOException {
    leader.close();
  }

  /** A follower that waits for its term to become durable is probed instead of abandoned. */
  @Test
  void probesFollowerThatRequestsNoRanges() {
    for (int present = CHUNK; present < 20 * CHUNK; present += CHUNK) {
      leader.hand(response(present));
      assertThat(leader.transport().taken()).isEmpty();
      clock.advanceMillis(LIMITS.sending().resendMillis());
      leader.turn();
      assertThat(leader.transport().taken())
          .singleElement()
          .extracting(sent -> ((RecordingTransport.Sent) sent).message())
          .isInstanceOfSatisfying(
              PeerMessage.SnapshotChunk.class, chunk -> assertThat(chunk.position()).isZero());
    }
    assertThat(leader.events()).isEmpty();
    leader.hand(response(20 * CHUNK, new ByteRange(50_000, 50_100), new ByteRange(60_000, 60_100)));
    assertThat(leader.transport().taken())
        .extracting(sent ->
            ((PeerMessage.SnapshotChunk) ((RecordingTransport.Sent) sent).message()).position())
        .containsExactly(50_000L, 60_000L);
  }

  private static SnapshotterMessage response(long present, ByteRange... wanted) {
    return new SnapshotterMessage.Response(
        2, new PeerMessage.SnapshotChunkResponse(5, 0, present, List.of(wanted), false));
  }

  @Test
  void ignoresInvalidResponses() throws IOException {
    long size = leader.sizeBytes();
    leader.hand(response(CHUNK, new ByteRange(size - 10, size + 1)));
    leader.hand(response(size + 1, new ByteRange(0, 1)));
    assertThat(leader.transport().taken()).isEmpty();
    leader.hand(response(CHUNK, new ByteRange(size - 10, size)));
    assertThat(leader.transport().taken()).hasSize(1);
    // A reordered response reports less progress than is already known.
    leader.hand(response(CHUNK - 1, new ByteRange(size - 100, size)));
    assertThat(leader.transport().taken()).isEmpty();
  }

  @Test
  void responseRangesAreLimitedAndOrdered() {
    List<ByteRange> many = new ArrayList<>();
    for (int i = 0; i <= PeerMessage.SnapshotChunkResponse.WANTED_MAX; i++) {
      many.add(new ByteRange(10L * i, 10L * i + 5));
    }
    assertThatThrownBy(() -> new PeerMessage.SnapshotChunkResponse(5, 0, 0, many, false))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("65 ranges requested; the maximum is 64");
    List<ByteRange> back = List.of(many.get(1), many.get(0));
    assertThatThrownBy(() -> new PeerMessage.SnapshotChunkResponse(5, 0, 0, back, false))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("must not be requested after");
    assertThatThrownBy(() -> new ByteRange(5, 5)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new ByteRange(-1, 5)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void timeoutSendsProbeAndOnlyItsResponseTriggersResend() {
    ByteRange rest = new ByteRange(50_000, 60_000);
    long sentEnd = rest.from() + 4 * CHUNK;
    leader.hand(response(CHUNK, rest));
    assertThat(sentChunks(leader)).hasSize(4);

    clock.advanceMillis(LIMITS.sending().resendMillis());
    leader.turn();
    assertThat(sentChunks(leader))
        .extracting(chunk -> new ByteRange(chunk.position(), end(chunk)))
        .containsExactly(new ByteRange(sentEnd - 1, sentEnd));

    // The first chunk was lost, but the response to the second is not conclusive.
    leader.hand(response(rest.from() + 2 * CHUNK, rest));
    assertThat(sentChunks(leader)).isEmpty();
    leader.hand(response(sentEnd, rest));
    assertThat(sentChunks(leader)).hasSize(4).first().matches(c -> c.position() == rest.from());
  }

  @Test
  void snapshotBecomesDurableOnlyAfterSenderTerm(@TempDir Path other) throws IOException {
    SnapshotMember follower = SnapshotMember.open(other, LIMITS, Observers.of(), clock);
    try {
      leader.log().append(new HardState(3, 1), List.of());
      leader.log().sync();
      leader.hand(new SnapshotterMessage.Send(2));
      follower.log().append(new HardState(3, 0), List.of());
      exchange(follower);
      assertThat(follower.log().snapshots().newest()).isNull();

      follower.log().sync();
      clock.advanceMillis(LIMITS.sending().resendMillis());
      leader.turn();
      exchange(follower);
      assertThat(follower.log().snapshots().newest()).isEqualTo(meta(5));
    } finally {
      follower.close();
    }
  }

  private void exchange(SnapshotMember follower) {
    for (var chunks = sentChunks(leader); !chunks.isEmpty(); chunks = sentChunks(leader)) {
      chunks.forEach(chunk -> follower.hand(new SnapshotterMessage.Chunk(1, chunk)));
      for (Object sent : follower.transport().taken()) {
        var response =
            (PeerMessage.SnapshotChunkResponse) ((RecordingTransport.Sent) sent).message();
        leader.hand(new SnapshotterMessage.Response(2, response));
      }
    }
  }

  private static List<PeerMessage.SnapshotChunk> sentChunks(SnapshotMember member) {
    return member.transport().taken().stream()
        .map(sent -> (PeerMessage.SnapshotChunk) ((RecordingTransport.Sent) sent).message())
        .toList();
  }

  private static long end(PeerMessage.SnapshotChunk chunk) {
    return chunk.position() + chunk.bytes().length();
  }

  private static SnapshotterMessage response(long chunkEnd, ByteRange wanted) {
    return new SnapshotterMessage.Response(
        2, new PeerMessage.SnapshotChunkResponse(5, chunkEnd, CHUNK, List.of(wanted), false));
  }
}
