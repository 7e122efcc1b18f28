package dev.balsa.net.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A wire protocol frame: a {@value #HEADER_BYTES}-byte big-endian header followed by a body. The
 * header is the same at every cluster level.
 *
 * <pre>
 *  0  4  magic "BLSA"
 *  4  1  version, {@value #VERSION}
 *  5  1  type
 *  6  2  flags, 0 in this version
 *  8  4  body length
 * 12  4  CRC32C of the preceding 12 bytes and the body
 * </pre>
 */
public final class Frame {
  static final int MAGIC = 0x424C5341;
  static final int VERSION = 1;
  public static final int HEADER_BYTES = 16;

  private static final int CHECKED_HEADER_BYTES = 12;
  private static final int LENGTH_AT = 8;
  private static final int CRC_AT = 12;

  /** The first two bytes that a TLS client of any version sends. */
  private static final int TLS_HANDSHAKE = 0x1603;

  private final FrameType type;
  private final ByteBuffer body;

  private Frame(FrameType type, ByteBuffer body) {
    this.type = type;
    this.body = body;
  }

  public FrameType type() {
    return type;
  }

  /** Returns a copy of the body. Payloads decoded from the body share this array. */
  public byte[] body() {
    byte[] copy = new byte[body.limit()];
    body.get(0, copy);
    return copy;
  }

  /** Returns the body without copying it. */
  public ByteBuffer bodyView() {
    return body.duplicate();
  }

  public int bodyBytes() {
    return body.limit();
  }

  /**
   * Blocks until the first frame of a stream is read. May read past that frame, up to the maximum
   * frame size in total.
   *
   * @throws IOException if the stream ends first, or for the same reasons as {@link #read}
   */
  public static Frame readFrom(InputStream in, int bodyBytesMax) throws IOException {
    ByteBuf bytes = Unpooled.buffer(HEADER_BYTES + bodyBytesMax);
    Frame frame = null;
    while (frame == null) {
      if (bytes.writeBytes(in, bytes.writableBytes()) < 0) {
        throw new EOFException("connection closed by peer");
      }
      frame = read(bytes, bodyBytesMax, new CRC32C());
    }
    return frame;
  }

  /**
   * Reads one frame, or returns null if it is incomplete. The frame is a view of {@code in}, and is
   * valid until that buffer is modified or released.
   *
   * @param bodyBytesMax the maximum body size
   * @throws WireFormatException if the bytes cannot be the start of a valid frame
   */
  public static @Nullable Frame read(ByteBuf in, int bodyBytesMax, CRC32C crc)
      throws WireFormatException {
    int start = in.readerIndex();
    int readable = in.readableBytes();
    checkPrefix(in, start, readable);
    if (readable < HEADER_BYTES) {
      return null;
    }
    FrameType type = FrameType.of(in.getUnsignedByte(start + 5));
    int flags = in.getUnsignedShort(start + 6);
    if (flags != 0) {
      throw new WireFormatException("frame flags are " + flags + "; this version supports only 0");
    }
    int length = in.getInt(start + LENGTH_AT);
    if (length < 0 || length > bodyBytesMax) {
      throw new WireFormatException(
          "a "
              + type
              + " frame declares "
              + Integer.toUnsignedString(length)
              + " bytes; at most "
              + bodyBytesMax
              + " are accepted");
    }
    if (readable - HEADER_BYTES < length) {
      return null;
    }
    ByteBuffer body = in.nioBuffer(start + HEADER_BYTES, length).slice();
    crc.reset();
    crc.update(in.nioBuffer(start, CHECKED_HEADER_BYTES));
    crc.update(body);
    int actual = (int) crc.getValue();
    int expected = in.getInt(start + CRC_AT);
    if (actual != expected) {
      throw new WireFormatException(
          String.format(
              "the CRC32C of a %s frame of %d bytes is %08x, but its header has %08x",
              type, length, actual, expected));
    }
    in.readerIndex(start + HEADER_BYTES + length);
    return new Frame(type, body.rewind());
  }

  /** Checks the available bytes of the magic and version, to reject other protocols early. */
  private static void checkPrefix(ByteBuf in, int start, int readable) throws WireFormatException {
    if (readable > 1 && in.getUnsignedShort(start) == TLS_HANDSHAKE) {
      throw new WireFormatException(
          "the remote side uses TLS, but this member does not; enable TLS on all "
              + "members or on none");
    }
    for (int i = 0; i < Math.min(4, readable); i++) {
      int expected = MAGIC >>> (24 - 8 * i) & 0xff;
      if (in.getUnsignedByte(start + i) != expected) {
        throw new WireFormatException(
            String.format(
                "byte %d of a frame is %02x, not %02x: the sender is not using the "
                    + "Balsa peer protocol",
                i, in.getUnsignedByte(start + i), expected));
      }
    }
    if (readable > 4 && in.getUnsignedByte(start + 4) != VERSION) {
      throw new WireFormatException(
          "frame version "
              + in.getUnsignedByte(start + 4)
              + "; this member supports version "
              + VERSION);
    }
  }

  /**
   * Starts a frame at the end of {@code out}; write the body, then {@link #seal} with the returned
   * position.
   */
  public static int open(ByteBuf out, FrameType type) {
    int start = out.writerIndex();
    out.writeInt(MAGIC);
    out.writeByte(VERSION);
    out.writeByte(type.number());
    out.writeShort(0);
    out.writeLong(0);
    return start;
  }

  /**
   * Completes the frame started by {@link #open}. The body consists of the bytes written since
   * then.
   */
  public static void seal(ByteBuf out, int start, CRC32C crc) {
    int length = out.writerIndex() - start - HEADER_BYTES;
    out.setInt(start + LENGTH_AT, length);
    crc.reset();
    crc.update(out.internalNioBuffer(start, CHECKED_HEADER_BYTES));
    crc.update(out.internalNioBuffer(start + HEADER_BYTES, length));
    out.setInt(start + CRC_AT, (int) crc.getValue());
  }

  /**
   * Completes a frame whose body consists of the bytes written since {@link #open}, followed by
   * {@code rest}, which is sent separately.
   */
  public static void seal(ByteBuf out, int start, ByteBuf rest, CRC32C crc) {
    int length = out.writerIndex() - start - HEADER_BYTES;
    out.setInt(start + LENGTH_AT, length + rest.readableBytes());
    crc.reset();
    crc.update(out.internalNioBuffer(start, CHECKED_HEADER_BYTES));
    crc.update(out.internalNioBuffer(start + HEADER_BYTES, length));
    crc.update(rest.nioBuffer());
    out.setInt(start + CRC_AT, (int) crc.getValue());
  }
}
