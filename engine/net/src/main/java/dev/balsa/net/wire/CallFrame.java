package dev.balsa.net.wire;

import dev.balsa.core.ByteReader;
import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.node.Build;
import io.netty.buffer.ByteBuf;

/**
 * The body of a {@link FrameType#CALL}. There is no handshake to agree on a level, so the request
 * and the reply each name their own. The layout must never change.
 *
 * @param build the caller's build; the reply must not be above its highest level
 * @param caller the caller's member number, or 0 if it has none yet
 * @param level the level of the request's format
 */
public record CallFrame(Build build, long caller, int level, Bytes request) {
  /** The maximum size of a request, in bytes. */
  public static final int REQUEST_BYTES_MAX =
      HelloFrame.BODY_BYTES_MAX - BuildCodec.BYTES_MAX - Long.BYTES - 1;

  /** Creates a call in the format that every build reads. */
  public CallFrame(Build build, long caller, Bytes request) {
    this(build, caller, ClusterLevel.FIRST, request);
  }

  public void encode(ByteBuf out) {
    BuildCodec.encode(build, out);
    out.writeLong(caller).writeByte(level).writeBytes(request.toArray());
  }

  /** Decodes a call of any level. */
  public static CallFrame decode(byte[] body) throws WireFormatException {
    ByteReader in = new ByteReader("a call", Bytes.wrap(body));
    try {
      return new CallFrame(
          BuildCodec.read(in),
          in.anyLong("caller"),
          ClusterLevel.check(in.octet("level")),
          in.rest());
    } catch (IllegalArgumentException e) {
      throw new WireFormatException(WireFormatException.text(e));
    }
  }

  /** Writes the body of a {@link FrameType#REPLY}: the level of its format, then the reply. */
  public static void encodeReply(Bytes reply, ByteBuf out) {
    out.writeByte(ClusterLevel.FIRST).writeBytes(reply.toArray());
  }

  /**
   * Decodes the body of the {@link FrameType#REPLY} to this call.
   *
   * @throws WireFormatException if the caller's build cannot read it
   */
  public Bytes decodeReply(byte[] body) throws WireFormatException {
    int replyLevel = body.length == 0 ? 0 : Byte.toUnsignedInt(body[0]);
    if (replyLevel < ClusterLevel.FIRST || !build.supports(replyLevel)) {
      throw new WireFormatException(
          "a reply at level %d; this build supports levels up to %d"
              .formatted(replyLevel, build.highestLevel()));
    }
    return Bytes.wrap(body).slice(1, body.length);
  }
}
