package dev.balsa.net.wire;

import dev.balsa.core.ByteReader;
import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.net.NetLimits;
import dev.balsa.node.Build;
import dev.balsa.node.admission.Hello;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The body of {@link FrameType#HELLO} and {@link FrameType#WELCOME}: the sender's build, identity
 * and size limits.
 *
 * <p>The dialer speaks first, before it knows the other build, so every build must understand the
 * handshake of every other. The existing fields and their limits therefore never change. A later
 * level may append fields, which this build ignores.
 *
 * @param frameBytesMax the maximum frame body size that the sender accepts
 * @param messageBytesMax the maximum reassembled message size that the sender accepts
 */
public record HelloFrame(Hello hello, int frameBytesMax, int messageBytesMax) {

  /** Maximum body size until the handshake completes. More than half is left for later levels. */
  public static final int BODY_BYTES_MAX = 4096;

  public static HelloFrame of(Hello hello, NetLimits limits) {
    return new HelloFrame(hello, NetLimits.FRAME_BYTES_MAX, limits.sizes().messageBytesMax());
  }

  public void encode(ByteBuf out) {
    Identity identity = hello.identity();
    BuildCodec.encode(hello.build(), out);
    out.writeLong(identity.clusterId());
    out.writeLong(identity.memberId());
    out.writeLong(hello.peerId());
    out.writeLong(identity.directoryId());
    out.writeLong(identity.bootCounter());
    out.writeLong(identity.bootstrapId());
    out.writeShort(identity.incarnations().size());
    identity.incarnations().forEach(out::writeLong);
    out.writeInt(frameBytesMax);
    out.writeInt(messageBytesMax);
    out.writeLong(hello.founder());
    out.writeShort(hello.known().size());
    for (KnownPeer peer : hello.known()) {
      out.writeLong(peer.memberId()).writeLong(peer.directoryId());
      out.writeLong(peer.bootCounter()).writeLong(peer.incarnation());
    }
    out.writeBoolean(hello.named());
    byte[] text = hello.address().getBytes(StandardCharsets.UTF_8);
    out.writeShort(text.length);
    out.writeBytes(text);
  }

  /** Decodes the handshake of any build. */
  public static HelloFrame decode(byte[] body) throws WireFormatException {
    try {
      return read(new ByteReader("a handshake", Bytes.wrap(body)));
    } catch (IllegalArgumentException e) {
      throw new WireFormatException(WireFormatException.text(e));
    }
  }

  private static HelloFrame read(ByteReader in) {
    Build build = BuildCodec.read(in);
    long clusterId = in.anyLong("cluster id");
    long memberId = in.member("member id");
    long peerId = in.member("expected member id");
    long directoryId = in.anyLong("directory id");
    long bootCounter = in.count("boot counter");
    long bootstrapId = in.anyLong("bootstrap id");
    Identity identity =
        new Identity(clusterId, memberId, directoryId, bootCounter, incarnations(in), bootstrapId);
    int frameBytesMax = in.size("frameBytesMax");
    int messageBytesMax = in.size("messageBytesMax");
    long founder = in.count("founder");
    List<KnownPeer> known = known(in);
    boolean named = in.bool("named by a configuration");
    Hello hello = new Hello(build, identity, peerId, named, address(in), founder, known);

    if (frameBytesMax < NetLimits.FRAME_BYTES_MIN || messageBytesMax < NetLimits.FRAME_BYTES_MIN) {
      throw new MalformedBytesException(
          "frameBytesMax "
              + frameBytesMax
              + " and messageBytesMax "
              + messageBytesMax
              + " of a handshake must both be at least "
              + NetLimits.FRAME_BYTES_MIN);
    }
    return new HelloFrame(hello, frameBytesMax, messageBytesMax);
  }

  private static String address(ByteReader in) {
    int length = in.unsignedShort("length of an address");
    if (length > Configuration.ADDRESS_BYTES_MAX) {
      throw new MalformedBytesException(
          "the handshake has an address of "
              + length
              + " bytes; the maximum is "
              + Configuration.ADDRESS_BYTES_MAX);
    }
    return in.text("address", length);
  }

  private static List<KnownPeer> known(ByteReader in) {
    int count = in.unsignedShort("number of known peers");
    if (count > KnownPeer.MAX) {
      throw new MalformedBytesException(
          "the handshake lists " + count + " known peers; the maximum is " + KnownPeer.MAX);
    }
    List<KnownPeer> known = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      known.add(
          new KnownPeer(
              in.member("known peer"),
              in.anyLong("its directory id"),
              in.count("its boot counter"),
              in.anyLong("its incarnation")));
    }
    return known;
  }

  private static List<Long> incarnations(ByteReader in) {
    int count = in.unsignedShort("number of incarnations");
    if (count > Identity.INCARNATIONS_MAX) {
      throw new MalformedBytesException(
          "the handshake lists "
              + count
              + " incarnations; the maximum is "
              + Identity.INCARNATIONS_MAX);
    }
    List<Long> incarnations = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      incarnations.add(in.anyLong("incarnation"));
    }
    return incarnations;
  }
}
