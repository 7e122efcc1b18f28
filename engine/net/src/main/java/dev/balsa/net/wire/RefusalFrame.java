package dev.balsa.net.wire;

import dev.balsa.core.ByteReader;
import dev.balsa.core.Bytes;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.node.admission.RefusalReason;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/**
 * The body of a {@link FrameType#REFUSED} frame: why the connection ends, for people on the other
 * side to read.
 *
 * @param text at most {@value #TEXT_BYTES_MAX} bytes of UTF-8, one line
 * @param directoryId of the sender, so that only the verdict of a known peer counts; 0 before it is
 *     sent
 */
public record RefusalFrame(RefusalReason reason, String text, long directoryId) {
  static final int TEXT_BYTES_MAX = 1000;

  public RefusalFrame(RefusalReason reason, String text) {
    this(reason, text, 0);
  }

  /** As said by the owner of a data directory. */
  public RefusalFrame from(long newDirectoryId) {
    return new RefusalFrame(reason, text, newDirectoryId);
  }

  public void encode(ByteBuf out) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    int length = Math.min(bytes.length, TEXT_BYTES_MAX);
    out.writeShort(reason.number());
    out.writeLong(directoryId);
    out.writeShort(length);
    out.writeBytes(bytes, 0, length);
  }

  /**
   * Reads one; characters that could disturb a terminal or forge a log line become question marks.
   */
  public static RefusalFrame decode(byte[] body) throws WireFormatException {
    try {
      return read(new ByteReader("a refusal", Bytes.wrap(body)));
    } catch (IllegalArgumentException e) {
      throw new WireFormatException(WireFormatException.text(e));
    }
  }

  private static RefusalFrame read(ByteReader in) {
    RefusalReason reason = RefusalReason.of(in.unsignedShort("refusal reason"));
    long directoryId = in.anyLong("directory id of a refusal");
    int length = in.unsignedShort("length of the refusal's text");
    if (length > TEXT_BYTES_MAX || length != in.remaining()) {
      throw new MalformedBytesException(
          "a refusal's text of "
              + length
              + " bytes, with "
              + in.remaining()
              + " bytes left; the most is "
              + TEXT_BYTES_MAX);
    }
    String text = in.rest().utf8();
    return new RefusalFrame(reason, text.replaceAll("\\p{Cntrl}", "?"), directoryId);
  }
}
