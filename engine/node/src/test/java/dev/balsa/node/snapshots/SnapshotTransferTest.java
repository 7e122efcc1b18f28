package dev.balsa.node.snapshots;

import static dev.balsa.node.snapshots.SnapshotMember.meta;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Event;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.RecordingTransport;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.TestClock;
import dev.balsa.node.agents.Observers;
import dev.balsa.node.agents.SnapshotterMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the transfer of a snapshot between two manually stepped members. */
class SnapshotTransferTest {
  private static final int CHUNK = 1024;
  private static final int CONTENT = 200 * CHUNK;
  private static final SnapshotLimits LIMITS = new SnapshotLimits(1024, 0, CHUNK, 4, 100, 1000);

  @TempDir Path directory;

  private final TestClock clock = new TestClock();
  private final Random random = new Random(4711);
  private final List<NodeEvent.SnapshotArrived> arrivals = new ArrayList<>();
  private final List<SnapshotMember> members = new ArrayList<>();
  private SnapshotMember leader;
  private SnapshotMember follower;
  private long sentBytes;

  private Predicate<PeerMessage> lost = message -> false;
  private UnaryOperator<PeerMessage> wire = UnaryOperator.identity();

  @BeforeEach
  void open() throws IOException {
    leader = member("leader", LIMITS);
    follower = member("follower", LIMITS);
  }

  private SnapshotMember member(String name, SnapshotLimits limits) throws IOException {
    Observers observers =
        Observers.of(event -> {
          if (event instanceof NodeEvent.SnapshotArrived arrived) {
            arrivals.add(arrived);
          }
        });
    SnapshotMember member = SnapshotMember.open(directory.resolve(name), limits, observers, clock);
    members.add(member);
    return member;
  }

  @AfterEach
  void close() throws IOException {
    for (SnapshotMember member : members) {
      member.close();
    }
  }

  private byte[] content() {
    byte[] content = new byte[CONTENT];
    random.nextBytes(content);
    return content;
  }

  /** Runs a transfer to completion, and returns whether the snapshot arrived. */
  private boolean send() {
    leader.events();
    leader.hand(new SnapshotterMessage.Send(2));
    for (int millis = 0; millis < 60_000; millis++) {
      while (deliver()) {}
      List<Event> events = leader.events();
      if (!events.isEmpty()) {
        return ((Event.SnapshotSent) events.getFirst()).arrived();
      }
      clock.advanceMillis(1);
      leader.turn();
      follower.turn();
    }
    throw new AssertionError("timed out after one minute");
  }

  private boolean deliver() {
    boolean any = false;
    for (Object sent : leader.transport().taken()) {
      PeerMessage message = ((RecordingTransport.Sent) sent).message();
      sentBytes += ((PeerMessage.SnapshotChunk) message).bytes().length();
      if (!lost.test(message) && wire.apply(message) instanceof PeerMessage.SnapshotChunk chunk) {
        follower.hand(new SnapshotterMessage.Chunk(1, chunk));
        any = true;
      }
    }
    for (Object sent : follower.transport().taken()) {
      PeerMessage message = ((RecordingTransport.Sent) sent).message();
      if (!lost.test(message) && message instanceof PeerMessage.SnapshotChunkResponse response) {
        leader.hand(new SnapshotterMessage.Response(2, response));
        any = true;
      }
    }
    return any;
  }

  /** A follower drops a partial snapshot if its disk is full, and then accepts it again. */
  @Test
  void startsOverWithoutStallingIfTheFollowerHasLostItsPart() throws IOException {
    SnapshotMember empty = member("empty", LIMITS);
    leader.take(meta(5), content());
    wire =
        message -> {
          follower = sentBytes > CONTENT / 2 ? empty : follower;
          return message;
        };

    assertThat(send()).isTrue();

    assertThat(empty.content()).isEqualTo(leader.content());
  }

  @Test
  void sendsEachByteOnce() throws IOException {
    leader.take(meta(5), content());
    assertThat(send()).isTrue();
    assertThat(sentBytes).isEqualTo(leader.sizeBytes());
    assertThat(arrivals)
        .containsExactly(new NodeEvent.SnapshotArrived(meta(5), sentBytes, 0, true));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void toleratesLostChunksAndResponses(long seed) throws IOException {
    Random losing = new Random(seed);
    byte[] content = content();
    follower.take(meta(3), content());
    leader.take(meta(5), content);
    lost = message -> losing.nextInt(4) == 0;
    while (!send()) {}
    assertThat(follower.content()).isEqualTo(content);
  }

  @Test
  void resumesInterruptedTransfer() throws IOException {
    byte[] content = content();
    follower.take(meta(3), content());
    leader.take(meta(5), content);
    leader.events();
    leader.hand(new SnapshotterMessage.Send(2));
    while (sentBytes < CONTENT / 3) {
      deliver();
    }
    leader.hand(new SnapshotterMessage.Lost(2));
    assertThat(leader.events()).containsExactly(new Event.SnapshotSent(2, 5, false));
    assertThat(send()).isTrue();
    assertThat(follower.content()).isEqualTo(content);
    assertThat(sentBytes).isLessThan(leader.sizeBytes() + 10 * CHUNK);
    assertThat(arrivals).hasSize(1);
  }

  /**
   * The link delivers one chunk every 40 ms, and stalls once for longer than the resend timeout.
   */
  @Test
  void doesNotFloodSlowLinkWithResends() throws IOException {
    leader.take(meta(5), content());
    leader.hand(new SnapshotterMessage.Send(2));
    Queue<PeerMessage.SnapshotChunk> connection = new ArrayDeque<>();
    for (int millis = 1; millis < 20_000 && arrivals.isEmpty(); millis++) {
      for (Object sent : leader.transport().taken()) {
        connection.add((PeerMessage.SnapshotChunk) ((RecordingTransport.Sent) sent).message());
      }
      boolean pauses = millis > 1_000 && millis < 1_200;
      if (millis % 40 == 0 && !pauses && !connection.isEmpty()) {
        PeerMessage.SnapshotChunk chunk = connection.remove();
        sentBytes += chunk.bytes().length();
        follower.hand(new SnapshotterMessage.Chunk(1, chunk));
      }
      for (Object sent : follower.transport().taken()) {
        PeerMessage response = ((RecordingTransport.Sent) sent).message();
        leader.hand(
            new SnapshotterMessage.Response(2, (PeerMessage.SnapshotChunkResponse) response));
      }
      clock.advanceMillis(1);
      leader.turn();
    }
    assertThat(arrivals).hasSize(1);
    assertThat(sentBytes).isLessThan(leader.sizeBytes() + 10 * CHUNK);
  }

  /**
   * After a leader change, the old leader may still be sending the snapshot that the new one starts
   * to send. On a slow link, both always have chunks in flight.
   */
  @Test
  void concurrentSendersDoNotRestartEachOther() throws IOException {
    byte[] content = content();
    List<SnapshotMember> senders = List.of(leader, member("former leader", LIMITS));
    List<Queue<PeerMessage.SnapshotChunk>> connections =
        List.of(new ArrayDeque<>(), new ArrayDeque<>());
    for (SnapshotMember sender : senders) {
      sender.take(meta(5), content);
      sender.hand(new SnapshotterMessage.Send(2));
    }
    for (int millis = 0; millis < 2_000 && arrivals.isEmpty(); millis++) {
      for (int i = 0; i < senders.size(); i++) {
        for (Object sent : senders.get(i).transport().taken()) {
          connections
              .get(i)
              .add((PeerMessage.SnapshotChunk) ((RecordingTransport.Sent) sent).message());
        }
        PeerMessage.SnapshotChunk arrived = connections.get(i).poll();
        if (arrived != null) {
          follower.hand(new SnapshotterMessage.Chunk(i + 1, arrived));
        }
      }
      for (Object sent : follower.transport().taken()) {
        RecordingTransport.Sent response = (RecordingTransport.Sent) sent;
        senders
            .get((int) response.to() - 1)
            .hand(
                new SnapshotterMessage.Response(
                    2, (PeerMessage.SnapshotChunkResponse) response.message()));
      }
      clock.advanceMillis(1);
      senders.forEach(SnapshotMember::turn);
      follower.turn();
    }
    assertThat(arrivals).hasSize(1);
    assertThat(follower.content()).isEqualTo(content);
  }

  @Test
  void resendsWholeSnapshotAfterChecksumFailure() throws IOException {
    byte[] content = content();
    follower.take(meta(3), content());
    leader.take(meta(5), content);
    wire =
        message -> {
          boolean last =
              message instanceof PeerMessage.SnapshotChunk chunk
                  && chunk.position() + chunk.bytes().length() == chunk.sizes().totalBytes();
          return last ? bent((PeerMessage.SnapshotChunk) message) : message;
        };
    assertThat(send()).isFalse();
    assertThat(follower.log().snapshots().newest()).isEqualTo(meta(3));
    assertThat(arrivals)
        .as("one attempt per resend interval, until the transfer stalls")
        .hasSize(10)
        .noneMatch(NodeEvent.SnapshotArrived::valid);
    arrivals.clear();
    wire = UnaryOperator.identity();
    assertThat(send()).isTrue();
    assertThat(follower.content()).isEqualTo(content);
    assertThat(arrivals)
        .containsExactly(new NodeEvent.SnapshotArrived(meta(5), leader.sizeBytes(), 0, true));
  }

  private static PeerMessage bent(PeerMessage.SnapshotChunk chunk) {
    byte[] bytes = chunk.bytes().toArray().clone();
    bytes[bytes.length - 1] ^= 1;
    return new PeerMessage.SnapshotChunk(
        chunk.term(), chunk.meta(), chunk.sizes(), chunk.position(), Bytes.wrap(bytes));
  }
}
