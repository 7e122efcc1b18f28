package dev.balsa.net.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.ClusterLevel;
import dev.balsa.net.NetLimits;
import dev.balsa.net.NetSettings;
import dev.balsa.net.wire.FragmentAssembler;
import dev.balsa.net.wire.Frame;
import dev.balsa.net.wire.FrameType;
import dev.balsa.net.wire.MessageCodec;
import dev.balsa.node.PeerMessage;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests sending to a slow or stalled peer. Member 2 is a raw socket. */
@SystemTest
class CongestionTest {
  private static final int BULK_BYTES = 100_000;
  private static final long BULK_MAX = 16 << 20;
  private static final long URGENT_MAX = 64 << 10;

  private final Members members = new Members(2);

  private NetSettings settings(int overtakeMillis, int idleMillis) {
    NetLimits limits =
        new NetLimits(
            new NetLimits.Sizes(8 << 20, BULK_MAX, URGENT_MAX),
            Members.idleTimeout(overtakeMillis, idleMillis),
            new NetLimits.Retries(10, 100, 100),
            NetLimits.DEFAULT.handshakes());
    return members.settings(1).withLimits(limits);
  }

  /** Fills the queue to member 2 until messages are dropped, and returns the number accepted. */
  private static int fill(Node one) {
    int sent = 0;
    while (one.link(2).dropped() == 0) {
      one.send(2, Members.bulk(1, 2, sent++, BULK_BYTES));
      assertThat(one.link(2).waitingBytes()).isLessThanOrEqualTo(BULK_MAX + URGENT_MAX);
    }
    return sent - 1;
  }

  /** Reads the given number of messages, reassembling fragments. */
  private static List<PeerMessage> read(RawPeer two, int count) throws IOException {
    FragmentAssembler assembler = new FragmentAssembler(8 << 20);
    List<PeerMessage> messages = new ArrayList<>();
    while (messages.size() < count) {
      Frame frame = two.read();
      byte[] whole =
          switch (frame.type()) {
            case MESSAGE -> frame.body();
            case FRAGMENT -> assembler.add(frame.bodyView());
            case PING -> {
              two.send(FrameType.PONG, out -> out.writeBytes(frame.body()));
              yield null;
            }
            default -> throw new AssertionError(frame.type());
          };
      if (whole != null) {
        messages.add(MessageCodec.decode(whole, ClusterLevel.FIRST));
      }
    }
    return messages;
  }

  @Test
  void heartbeatOvertakesStalledMessages() throws IOException {
    try (ServerSocket server = RawPeer.listen(members.address(2));
        Node one = new Node(settings(0, 600_000)).start();
        RawPeer two = RawPeer.welcome(server, Members.identity(2, 1), 1)) {
      one.awaitConnected(2);
      int taken = fill(one);
      // Ensures that the transport has started writing, even if its thread is delayed.
      List<PeerMessage> read = read(two, 1);
      PeerMessage heartbeat = Members.heartbeat(1, 2, 4711);
      one.send(2, heartbeat);
      read.addAll(read(two, taken));
      int place = read.indexOf(heartbeat);
      // Only data already in the kernel buffers may precede the heartbeat; the rest of the 16 MiB
      // follows it.
      assertThat(place).isBetween(1, taken / 2);
      read.remove(heartbeat);
      assertThat(read).extracting(Members::round).isSorted().hasSize(taken);
      one.await("room", node -> node.link(2).waitingBytes() == 0);
    }
  }

  @Test
  void heartbeatIsSentBetweenFragments() throws IOException {
    try (ServerSocket server = RawPeer.listen(members.address(2));
        Node one = new Node(settings(0, 600_000)).start();
        RawPeer two = RawPeer.welcome(server, Members.identity(2, 1), 1)) {
      one.awaitConnected(2);
      PeerMessage first = Members.bulk(1, 2, 1, 8_000_000);
      PeerMessage second = Members.bulk(1, 2, 2, 8_000_000);
      PeerMessage heartbeat = Members.heartbeat(1, 2, 3);
      one.send(2, first);
      one.send(2, second);
      one.send(2, heartbeat);
      assertThat(read(two, 3)).startsWith(heartbeat).endsWith(second);
    }
  }

  /** Leftover fragments would otherwise be mistaken for part of the next message. */
  @Test
  void reconnectDiscardsPartiallySentMessage() throws IOException {
    try (ServerSocket server = RawPeer.listen(members.address(2));
        Node one = new Node(settings(0, 600_000)).start()) {
      try (RawPeer two = RawPeer.welcome(server, Members.identity(2, 1), 1)) {
        one.awaitConnected(2);
        one.send(2, Members.bulk(1, 2, 1, 8_000_000));
        two.expect(FrameType.FRAGMENT);
      }
      try (RawPeer two = RawPeer.welcome(server, Members.identity(2, 1), 1)) {
        one.awaitConnected(2);
        PeerMessage next = Members.bulk(1, 2, 2, 7_000_000);
        one.send(2, next);
        List<PeerMessage> read = read(two, 1);
        assertThat(Members.round(read.getFirst()) == 2 ? read : read(two, 1)).containsExactly(next);
      }
    }
  }

  @Test
  void keepsOrderWithinOvertakeDelay() throws IOException {
    try (ServerSocket server = RawPeer.listen(members.address(2));
        Node one = new Node(settings(60_000, 600_000)).start();
        RawPeer two = RawPeer.welcome(server, Members.identity(2, 1), 1)) {
      one.awaitConnected(2);
      int taken = fill(one);
      PeerMessage heartbeat = Members.heartbeat(1, 2, 4711);
      one.send(2, heartbeat);
      assertThat(read(two, taken + 1)).endsWith(heartbeat);
    }
  }

  @Test
  void queueIsBoundedIfPeerNeverReads() throws IOException {
    try (ServerSocket server = RawPeer.listen(members.address(2));
        Node one = new Node(settings(0, 600_000)).start();
        RawPeer two = RawPeer.welcome(server, Members.identity(2, 1), 1)) {
      one.awaitConnected(2);
      int taken = fill(one);
      one.await("the first bytes to be written", node -> node.link(2).bytesOut() > BULK_BYTES / 2);
      for (int i = 0; i < 2000; i++) {
        one.send(2, Members.bulk(1, 2, i, BULK_BYTES));
      }
      for (int i = 0; i < 10_000; i++) {
        one.send(2, Members.heartbeat(1, 2, i));
      }
      assertThat(one.link(2).waitingBytes()).isBetween(BULK_MAX / 2, BULK_MAX + URGENT_MAX);
      assertThat(one.link(2).dropped()).isGreaterThan(10_000);
      assertThat(one.link(2).lastDrop()).contains("for member 2 are dropped: more than");
      one.awaitEvent(
          "overloaded 2: messages with payloads for member 2 are dropped: more than "
              + "16777216 bytes are queued");
      assertThat(one.count("overloaded")).isEqualTo(1);
      assertThat(read(two, taken)).hasSize(taken);
    }
  }

  @Test
  void keepsSlowReaderAndDropsStalledOne() throws IOException {
    try (ServerSocket server = RawPeer.listen(members.address(2));
        Node one = new Node(settings(0, Members.STALL_MILLIS)).start();
        RawPeer two = RawPeer.welcome(server, Members.identity(2, 1), 1)) {
      one.awaitConnected(2);
      fill(one);
      // The peer never responds to pings, but writes keep making progress.
      long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Members.STALL_MILLIS * 3 / 2);
      Await.until(
          "the idle timeout has long passed",
          () -> {
            for (int i = 0; i < 8; i++) {
              two.read();
              one.send(2, Members.bulk(1, 2, 1, BULK_BYTES));
            }
            return System.nanoTime() - end > 0;
          });
      assertThat(one.count("disconnected 2")).isZero();
      one.awaitEvent("disconnected 2 OUTBOUND: no data received from member 2 for 5000 ms");
      one.awaitEvent("receiver lost 2");
      one.await("queued messages to be dropped", node -> node.link(2).waitingBytes() == 0);
    }
  }
}
