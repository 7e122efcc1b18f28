package dev.balsa.fuzz.engine;

import static dev.balsa.core.Check.that;

import dev.balsa.fuzz.FuzzTarget;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.net.NetLimits;
import dev.balsa.net.RandomMessages;
import dev.balsa.net.wire.FragmentAssembler;
import dev.balsa.net.wire.Frame;
import dev.balsa.net.wire.FrameType;
import dev.balsa.net.wire.HelloFrame;
import dev.balsa.net.wire.MessageCodec;
import dev.balsa.net.wire.RejectedException;
import dev.balsa.net.wire.RejectionFrame;
import dev.balsa.net.wire.WireFormatException;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.admission.Hello;
import dev.balsa.node.admission.RejectionReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * The first byte selects a message, a handshake, a rejection or a stream of frames. What is decoded
 * must be equal after it is encoded and decoded again.
 */
final class WireTarget implements FuzzTarget {
  private static final int MESSAGE = 0;
  private static final int HELLO = 1;
  private static final int REJECTION = 2;
  private static final int FRAMES = 3;

  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    RandomMessages messages = new RandomMessages(1);
    for (int i = 0; i < 8 * RandomMessages.KINDS; i++) {
      PeerMessage message = messages.of(i % RandomMessages.KINDS);
      if (MessageCodec.measure(message) < inputBytesMax()) {
        seeds.add(bytes(out -> MessageCodec.encode(message, out.writeByte(MESSAGE))));
      }
    }
    Identity identity = new Identity(1, 2, 3, 2, List.of(4L, 5L), 6);
    Hello hello = new Hello(identity, 0, 1, true, "a:1", 2, List.of(new KnownPeer(1, 7, 8, 9)));
    int min = NetLimits.FRAME_BYTES_MIN;
    seeds.add(bytes(out -> new HelloFrame(hello, min, min).encode(out.writeByte(HELLO))));
    var rejection = new RejectionFrame(RejectionReason.WRONG_CLUSTER, "another cluster", 3);
    seeds.add(bytes(out -> rejection.encode(out.writeByte(REJECTION))));
    byte[] message = bytes(out -> MessageCodec.encode(new PeerMessage.Quiesce(1, 2), out));
    seeds.add(bytes(out -> writeFragments(message, out.writeByte(FRAMES))));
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
      switch (input[0] & 3) {
        case MESSAGE -> message(body);
        case HELLO -> {
          HelloFrame hello = HelloFrame.decode(body);
          that(hello.equals(decodeAgain(bytes(hello::encode))), "the handshake has changed");
        }
        case REJECTION -> {
          String text = RejectionFrame.decode(body).text();
          that(text.chars().noneMatch(Character::isISOControl), "a control character");
        }
        default -> frames(Unpooled.wrappedBuffer(body));
      }
      return true;
    } catch (WireFormatException | RejectedException declared) {
      return false;
    }
  }

  private static void message(byte[] body) throws WireFormatException {
    PeerMessage message = MessageCodec.decode(body);
    byte[] encoded = bytes(out -> MessageCodec.encode(message, out));
    that(MessageCodec.measure(message) == encoded.length, "measure is not the length");
    that(Arrays.equals(encoded, body), "a message has two encodings");
  }

  private static HelloFrame decodeAgain(byte[] body) {
    try {
      return HelloFrame.decode(body);
    } catch (WireFormatException | RejectedException e) {
      throw new AssertionError("the encoder's output is rejected", e);
    }
  }

  private static void frames(ByteBuf in) throws WireFormatException {
    FragmentAssembler fragments = new FragmentAssembler(64 << 20);
    for (Frame frame; (frame = Frame.read(in, 1024, new CRC32C())) != null; ) {
      that(frame.body().length <= 1024, "a frame exceeds the limit");
      byte[] whole = frame.type() == FrameType.FRAGMENT ? fragments.add(frame.body()) : null;
      if (whole != null) {
        message(whole);
      }
    }
  }

  private static void writeFragments(byte[] message, ByteBuf out) {
    for (int at = 0; at < message.length; at += 8) {
      int start = Frame.open(out, FrameType.FRAGMENT, 0);
      out.writeInt(message.length).writeInt(at);
      out.writeBytes(message, at, Math.min(8, message.length - at));
      Frame.seal(out, start, new CRC32C());
    }
  }

  private static byte[] bytes(Consumer<ByteBuf> encoder) {
    ByteBuf out = Unpooled.buffer();
    encoder.accept(out);
    return ByteBufUtil.getBytes(out);
  }
}
