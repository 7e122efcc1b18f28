package dev.balsa.net.wire;

import dev.balsa.core.ByteReader;
import dev.balsa.core.Bytes;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.log.ControlCharacters;
import dev.balsa.node.admission.RejectionReason;
import dev.balsa.node.admission.Verdict;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/**
 * The body of a {@link FrameType#REJECTED} frame, which reports why the connection is being closed.
 * It can precede the handshake, so its fields never change. A later level may add reasons and
 * append fields.
 *
 * @param text one human-readable line of at most {@value #TEXT_BYTES_MAX} UTF-8 bytes
 * @param level see {@link Verdict.Reject#level}
 * @param directoryId the sender's directory ID, so that only a known peer's verdict is trusted; 0
 *     until the frame is sent
 */
public record RejectionFrame(RejectionReason reason, String text, int level, long directoryId) {
  static final int TEXT_BYTES_MAX = 1000;

  public RejectionFrame(RejectionReason reason, String text) {
    this(reason, text, 0, 0);
  }

  public static RejectionFrame of(Verdict.Reject reject) {
    return new RejectionFrame(reject.reason(), reject.text(), reject.level(), 0);
  }

  /** Returns a copy with the given sender directory ID. */
  public RejectionFrame from(long newDirectoryId) {
    return new RejectionFrame(reason, text, level, newDirectoryId);
  }

  public void encode(ByteBuf out) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    int length = Math.min(bytes.length, TEXT_BYTES_MAX);
    out.writeShort(reason.number());
    out.writeLong(directoryId);
    out.writeShort(length);
    out.writeBytes(bytes, 0, length);
    out.writeByte(level);
  }

  /**
   * Decodes a rejection, replacing control characters with question marks to prevent terminal and
   * log injection.
   */
  public static RejectionFrame decode(byte[] body) throws WireFormatException {
    try {
      return read(new ByteReader("a rejection", Bytes.wrap(body)));
    } catch (IllegalArgumentException e) {
      throw new WireFormatException(WireFormatException.text(e));
    }
  }

  private static RejectionFrame read(ByteReader in) {
    RejectionReason reason = RejectionReason.of(in.unsignedShort("rejection reason"));
    long directoryId = in.anyLong("directory ID of a rejection");
    int length = in.unsignedShort("length of the rejection text");
    if (length > TEXT_BYTES_MAX || length > in.remaining()) {
      throw new MalformedBytesException(
          "a rejection text of "
              + length
              + " bytes, with "
              + in.remaining()
              + " bytes left; the limit is "
              + TEXT_BYTES_MAX);
    }
    String text = in.bytes("rejection text", length).utf8();
    int level = in.octet("level of a rejection");
    return new RejectionFrame(reason, ControlCharacters.mask(text), level, directoryId);
  }
}
