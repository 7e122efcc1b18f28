package dev.balsa.fuzz.engine;

import static dev.balsa.core.Check.that;
import static java.net.InetSocketAddress.createUnresolved;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Rejection;
import dev.balsa.fuzz.FuzzTarget;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.net.NetLimits;
import dev.balsa.net.RandomMessages;
import dev.balsa.net.wire.CallFrame;
import dev.balsa.net.wire.FragmentAssembler;
import dev.balsa.net.wire.Frame;
import dev.balsa.net.wire.FrameType;
import dev.balsa.net.wire.HelloFrame;
import dev.balsa.net.wire.MessageCodec;
import dev.balsa.net.wire.RejectionFrame;
import dev.balsa.net.wire.WireFormatException;
import dev.balsa.node.Build;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse.Outcome;
import dev.balsa.node.admission.Admission;
import dev.balsa.node.admission.ExistingConnection;
import dev.balsa.node.admission.ExistingConnection.Liveness;
import dev.balsa.node.admission.Hello;
import dev.balsa.node.admission.RejectionReason;
import dev.balsa.node.admission.Verdict;
import dev.balsa.server.cluster.PeerCallBodies;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * The first byte selects a message, a series of handshakes, a rejection, a call or a stream of
 * fragments. Encoding what was decoded must give the same bytes, except for the fields and codes of
 * later levels.
 */
final class WireTarget implements FuzzTarget {
  private static final int MESSAGE = 0;
  private static final int HELLOS = 1;
  private static final int REJECTION = 2;
  private static final int CALL = 3;
  private static final int FRAMES = 4;
  private static final int MESSAGE_AT_TEST_LEVEL = 5;
  private static final int CALL_FRAME = 6;
  private static final Build BUILD = new Build("1.0.0", ClusterLevel.FIRST);
  private static final CRC32C CRC = new CRC32C();

  /** A member that is joining, one that is restored, and members of two clusters. */
  private static final List<Long> BOOTSTRAP_IDS = List.of(0L, Long.MIN_VALUE, 6L, 7L);

  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    RandomMessages messages = new RandomMessages(1);
    for (int i = 0; i < 8 * RandomMessages.KINDS; i++) {
      PeerMessage message = messages.of(i % RandomMessages.KINDS);
      if (MessageCodec.measure(message) < inputBytesMax()) {
        seeds.add(
            bytes(out -> MessageCodec.encode(message, ClusterLevel.FIRST, out.writeByte(MESSAGE))));
        seeds.add(
            bytes(out ->
                MessageCodec.encode(
                    message, ClusterLevel.TEST, out.writeByte(MESSAGE_AT_TEST_LEVEL))));
      }
    }
    for (int bootstrap : List.of(0, 1, 2)) {
      seeds.add(bytes(out -> writeHellos(bootstrap, out.writeByte(HELLOS))));
    }
    var rejection = new RejectionFrame(RejectionReason.WRONG_CLUSTER, "another cluster", 0, 3);
    seeds.add(bytes(out -> rejection.encode(out.writeByte(REJECTION))));
    byte[] message =
        bytes(out ->
            MessageCodec.encode(new PeerMessage.SnapshotRequest(1), ClusterLevel.FIRST, out));
    seeds.add(bytes(out -> writeFragments(message, out.writeByte(FRAMES))));
    CallFrame frame = new CallFrame(BUILD, 1, Bytes.utf8("id?"));
    seeds.add(bytes(out -> frame.encode(out.writeByte(CALL_FRAME))));
    for (Bytes call : PeerCallBodies.seeds()) {
      seeds.add(bytes(out -> out.writeByte(CALL).writeBytes(call.toArray())));
    }
    return seeds;
  }

  /** The fragment assembler trusts a declared length up to 1 MiB. */
  @Override
  public long allocationBytesMax() {
    return 2 << 20;
  }

  @Override
  public boolean run(byte[] input) {
    if (input.length == 0) {
      return false;
    }
    byte[] body = Arrays.copyOfRange(input, 1, input.length);
    try {
      switch (input[0] & 7) {
        case MESSAGE -> message(body, ClusterLevel.FIRST);
        case MESSAGE_AT_TEST_LEVEL -> message(body, ClusterLevel.TEST);
        case CALL_FRAME ->
            that(
                Arrays.equals(bytes(CallFrame.decode(body)::encode), body),
                "a call has two encodings");
        case HELLOS -> hellos(Unpooled.wrappedBuffer(body));
        case REJECTION -> {
          String text = RejectionFrame.decode(body).text();
          that(text.chars().noneMatch(Character::isISOControl), "a control character");
        }
        case CALL -> {
          return PeerCallBodies.run(Bytes.wrap(body));
        }
        default -> frames(Unpooled.wrappedBuffer(body));
      }
      return true;
    } catch (WireFormatException declared) {
      return false;
    }
  }

  private static void message(byte[] body, int level) throws WireFormatException {
    PeerMessage message = MessageCodec.decode(body, level);
    byte[] encoded = bytes(out -> MessageCodec.encode(message, level, out));
    that(MessageCodec.measure(message) == encoded.length, "measure is not the length");
    that(Arrays.equals(encoded, body) || hasFallbackCode(message), "a message has two encodings");
  }

  /** Returns whether the message has the code that unknown codes are read as. */
  private static boolean hasFallbackCode(PeerMessage message) {
    return switch (message) {
      case PeerMessage.ForwardedProposalResponse m -> m.rejection() == Rejection.UNREADABLE;
      case PeerMessage.ForwardedReadResponse m -> m.rejection() == Rejection.UNREADABLE;
      case PeerMessage.ForwardedChangeResponse m -> m.outcome() == Outcome.UNKNOWN;
      default -> false;
    };
  }

  /** Admits handshakes at member 1. The two bytes after a frame select the existing connection. */
  private static void hellos(ByteBuf in) throws WireFormatException {
    var peers =
        Map.of(2L, List.of(createUnresolved("b", 1)), 3L, List.of(createUnresolved("c", 1)));
    Identity own = identity(1, BOOTSTRAP_IDS.get(nextByte(in) & 3));
    Admission admission =
        new Admission(own, BUILD, peers, List.of(identity(2, 0).knownPeer()), KnownPeer.MAX);
    for (Frame frame; (frame = Frame.read(in, HelloFrame.BODY_BYTES_MAX, CRC)) != null; ) {
      HelloFrame decoded = HelloFrame.decode(frame.body());
      byte[] encoded = bytes(decoded::encode);
      that(
          Arrays.equals(encoded, Arrays.copyOf(frame.body(), encoded.length)),
          "a handshake has two encodings");
      Liveness liveness = List.of(Liveness.values()).get(nextByte(in) % 3);
      var existing = new ExistingConnection(nextByte(in), liveness);
      Hello hello = decoded.hello();
      if (admission.checkInbound(hello, _ -> null, existing, 0) instanceof Verdict.Admit) {
        that(hello.identity().clusterId() == own.clusterId(), "another cluster is admitted");
        that(admission.known().size() <= KnownPeer.MAX, "the known peers do not fit on disk");
        that(admission.peers().containsKey(hello.identity().memberId()), "no address");
      }
    }
  }

  private static int nextByte(ByteBuf in) {
    return in.isReadable() ? in.readUnsignedByte() : 0;
  }

  private static Identity identity(long member, long bootstrapId) {
    return new Identity(1, member, 10 + member, 2, List.of(4L, 5L), bootstrapId);
  }

  private static void writeHellos(int bootstrap, ByteBuf out) {
    out.writeByte(bootstrap);
    for (long member = 2; member <= 4; member++) {
      Identity identity = identity(member, BOOTSTRAP_IDS.get(bootstrap));
      List<KnownPeer> known = List.of(identity(1, 0).knownPeer());
      Hello hello = new Hello(BUILD, identity, 1, true, "d:1", 1, known);
      int start = Frame.open(out, FrameType.HELLO);
      new HelloFrame(hello, NetLimits.FRAME_BYTES_MIN, NetLimits.FRAME_BYTES_MIN).encode(out);
      Frame.seal(out, start, CRC);
      out.writeShort(0);
    }
  }

  private static void frames(ByteBuf in) throws WireFormatException {
    FragmentAssembler fragments = new FragmentAssembler(64 << 20);
    for (Frame frame; (frame = Frame.read(in, 1024, CRC)) != null; ) {
      that(frame.body().length <= 1024, "a frame exceeds the limit");
      byte[] whole = frame.type() == FrameType.FRAGMENT ? fragments.add(frame.bodyView()) : null;
      if (whole != null) {
        message(whole, ClusterLevel.FIRST);
      }
    }
  }

  private static void writeFragments(byte[] message, ByteBuf out) {
    for (int at = 0; at < message.length; at += 8) {
      int start = Frame.open(out, FrameType.FRAGMENT);
      out.writeInt(message.length).writeInt(at);
      out.writeBytes(message, at, Math.min(8, message.length - at));
      Frame.seal(out, start, CRC);
    }
  }

  private static byte[] bytes(Consumer<ByteBuf> encoder) {
    ByteBuf out = Unpooled.buffer();
    encoder.accept(out);
    return ByteBufUtil.getBytes(out);
  }
}
