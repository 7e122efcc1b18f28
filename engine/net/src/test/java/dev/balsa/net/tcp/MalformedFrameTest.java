package dev.balsa.net.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.ClusterLevel;
import dev.balsa.net.NetEvent.Direction;
import dev.balsa.net.NetLimits;
import dev.balsa.net.NetSettings;
import dev.balsa.net.wire.Frame;
import dev.balsa.net.wire.FrameType;
import dev.balsa.net.wire.HelloFrame;
import dev.balsa.net.wire.MessageCodec;
import dev.balsa.net.wire.RejectionFrame;
import dev.balsa.node.admission.RejectionReason;
import dev.balsa.testing.SystemTest;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a protocol violation closes only its own connection, with a reason. */
@SystemTest
class MalformedFrameTest {
  private final Members members = new Members(4);
  private Node one;
  private Node three;

  @BeforeEach
  void start() {
    one = members.node(1).start();
    three = members.node(3).start();
    three.awaitConnected(1);
    one.awaitConnected(3);
  }

  @AfterEach
  void assertOtherConnectionIsUnaffected() {
    three.send(1, Members.heartbeat(3, 1, 77));
    one.await(
        "the message of member 3", node -> node.messages().contains(Members.heartbeat(3, 1, 77)));
    assertThat(one.count("disconnected 3")).isZero();
    assertThat(one.count("failed")).isZero();
    three.close();
    one.close();
  }

  private RawPeer two() throws IOException {
    return RawPeer.connect(members.address(1), Members.identity(2, 1), 1);
  }

  /**
   * Asserts that sending the bytes after the handshake closes the connection with this text on both
   * sides.
   */
  private void rejectedAfterHandshake(byte[] bytes, String text) throws IOException {
    try (RawPeer two = two()) {
      two.sendBytes(bytes);
      assertRejection(two, text);
    }
  }

  private void rejectedAfterHandshake(FrameType type, Consumer<ByteBuf> body, String text)
      throws IOException {
    try (RawPeer two = two()) {
      two.send(type, body);
      assertRejection(two, text);
    }
  }

  private void assertRejection(RawPeer two, String text) throws IOException {
    RejectionFrame rejection = two.rejection();
    assertThat(rejection.reason()).isEqualTo(RejectionReason.MALFORMED);
    assertThat(rejection.text()).contains(text);
    two.awaitEnd();
    one.awaitEvent("disconnected 2 INBOUND: " + rejection.text());
  }

  private static byte[] header(FrameType type, int length) {
    ByteBuf out = io.netty.buffer.Unpooled.directBuffer();
    Frame.open(out, type);
    out.setInt(8, length);
    byte[] bytes = new byte[Frame.HEADER_BYTES];
    out.readBytes(bytes);
    out.release();
    return bytes;
  }

  @Test
  void rejectsOversizedFrameFromHeader() throws IOException {
    rejectedAfterHandshake(
        header(FrameType.MESSAGE, 1 << 30),
        "a MESSAGE frame declares 1073741824 bytes; at most 65536 are accepted");
  }

  @Test
  void rejectsChecksumMismatch() throws IOException {
    byte[] bytes = new byte[Frame.HEADER_BYTES + 4];
    System.arraycopy(header(FrameType.MESSAGE, 4), 0, bytes, 0, Frame.HEADER_BYTES);
    rejectedAfterHandshake(bytes, "its header has 00000000");
  }

  @Test
  void rejectsUnknownVersionAndType() throws IOException {
    byte[] version = header(FrameType.MESSAGE, 0);
    version[4] = 2;
    rejectedAfterHandshake(version, "frame version 2; this member supports version 1");
    byte[] type = header(FrameType.MESSAGE, 0);
    type[5] = 99;
    rejectedAfterHandshake(type, "frame type 99 is unknown; this version supports 1 to 9");
  }

  @Test
  void rejectsUnknownMessageKind() throws IOException {
    rejectedAfterHandshake(
        FrameType.MESSAGE, out -> out.writeByte(50), "message kind 50 is unknown");
  }

  @Test
  void rejectsMessageWithForgedSender() throws IOException {
    rejectedAfterHandshake(
        FrameType.MESSAGE,
        out -> MessageCodec.encode(Members.heartbeat(3, 1, 1), ClusterLevel.FIRST, out),
        "a message from member 3 to 1; this connection is from member 2 to 1");
    assertThat(one.messages()).isEmpty();
  }

  @Test
  void rejectsOutOfOrderFragment() throws IOException {
    rejectedAfterHandshake(
        FrameType.FRAGMENT,
        out -> out.writeInt(100).writeInt(50).writeByte(1),
        "invalid fragment: length 1, offset 50, total size 100; "
            + "expected length 1 to 100, offset 0, total size 100");
  }

  @Test
  void rejectsUnexpectedFrames() throws IOException {
    rejectedAfterHandshake(FrameType.WELCOME, out -> {}, "a WELCOME frame after the handshake");
    rejectedAfterHandshake(
        FrameType.PING, out -> out.writeInt(1), "a PING of 4 bytes; it must have 8");
  }

  @Test
  void rejectsMessageBeforeHandshake() throws IOException {
    try (RawPeer client = RawPeer.dial(members.address(1))) {
      client.send(
          FrameType.MESSAGE,
          out -> MessageCodec.encode(Members.heartbeat(2, 1, 1), ClusterLevel.FIRST, out));
      assertThat(client.rejection().text())
          .isEqualTo("the first frame is MESSAGE; it must be HELLO");
      one.awaitRejection(Direction.INBOUND, false, RejectionReason.MALFORMED);
      assertThat(one.messages()).isEmpty();
    }
  }

  @Test
  void rejectsLargeFrameBeforeHandshake() throws IOException {
    try (RawPeer client = RawPeer.dial(members.address(1))) {
      client.sendBytes(header(FrameType.HELLO, HelloFrame.BODY_BYTES_MAX + 1));
      assertThat(client.rejection().text())
          .isEqualTo("a HELLO frame declares 4097 bytes; at most 4096 are accepted");
    }
  }

  @Test
  void discardsInputAfterBadFrame() throws IOException {
    try (RawPeer two = two()) {
      one.awaitEvent("connected 2 INBOUND");
      two.send(FrameType.MESSAGE, out -> out.writeByte(50));
      two.awaitEnd();
      one.awaitEvent("disconnected 2 INBOUND");
    }
    assertThat(one.messages()).isEmpty();
  }

  @Test
  void connectionFloodEvictsOldestAndAdmitsMembers() throws IOException {
    NetSettings narrow =
        members.settings(2).withLimits(Members.quick(new NetLimits.Handshakes(2, 2)));
    List<RawPeer> clients = new ArrayList<>();
    try (Node two = new Node(narrow).start()) {
      one.awaitConnected(2);
      for (int i = 0; i < 4; i++) {
        clients.add(RawPeer.dial(members.address(2)));
      }
      for (int i = 0; i < 2; i++) {
        RejectionFrame rejection = clients.get(i).rejection();
        assertThat(rejection.reason()).isEqualTo(RejectionReason.TOO_MANY);
        assertThat(rejection.text()).isEqualTo("more than 2 connections have a pending handshake");
      }
      two.awaitEvent("refused", 2);
      // A running member would reconnect and replace this connection.
      try (RawPeer four = RawPeer.connect(members.address(2), Members.identity(4, 1), 2)) {
        four.send(
            FrameType.MESSAGE,
            out -> MessageCodec.encode(Members.heartbeat(4, 2, 8), ClusterLevel.FIRST, out));
        two.awaitMessages(1);
      }
      for (RawPeer client : clients) {
        client.close();
      }
    }
  }

  @Test
  void survivesRandomInput() throws IOException {
    Random random = new Random(42);
    for (int i = 0; i < 300; i++) {
      byte[] garbage = new byte[random.nextInt(5000)];
      random.nextBytes(garbage);
      boolean introduced = random.nextBoolean();
      try (RawPeer peer = introduced ? two() : RawPeer.dial(members.address(1))) {
        if (random.nextBoolean() && garbage.length >= Frame.HEADER_BYTES) {
          System.arraycopy(
              header(FrameType.of(1 + random.nextInt(7)), random.nextInt(3000)),
              0,
              garbage,
              0,
              Frame.HEADER_BYTES);
        }
        peer.sendBytes(garbage);
      } catch (java.net.SocketException closedEarly) {
        assertThat(garbage.length).isPositive();
      }
    }
    one.await(
        "the end of all of them",
        node -> node.count("disconnected 2") == node.count("connected 2"));
  }
}
