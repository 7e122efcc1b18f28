package dev.balsa.net.wire;

import dev.balsa.core.ByteReader;
import dev.balsa.core.Bytes;
import dev.balsa.core.MalformedBytesException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles a message from {@link FrameType#FRAGMENT} frames. A fragment body consists of the
 * message length (4 bytes), the fragment's position in the message (4 bytes), and the data.
 * Fragments arrive in order. They may be interleaved with frames of other types, but not with
 * fragments of another message.
 */
public final class FragmentAssembler {
  public static final int PREFIX_BYTES = 8;

  /**
   * Maximum allocation based on the declared length alone; the buffer grows further only as data
   * arrives.
   */
  private static final int TRUSTED_BYTES = 1 << 20;

  private final int messageBytesMax;
  private byte[] message = {};
  private int total;
  private int filled;

  public FragmentAssembler(int messageBytesMax) {
    this.messageBytesMax = messageBytesMax;
  }

  /**
   * Consumes the body of a fragment.
   *
   * @return the message if this fragment completes it, otherwise null
   * @throws WireFormatException if the fragment is not the expected one
   */
  public byte @Nullable [] add(ByteBuffer fragment) throws WireFormatException {
    byte[] prefix = new byte[Math.min(PREFIX_BYTES, fragment.remaining())];
    fragment.get(prefix);
    try {
      return add(new ByteReader("a fragment", Bytes.wrap(prefix)), fragment);
    } catch (MalformedBytesException e) {
      throw new WireFormatException(WireFormatException.text(e));
    }
  }

  private byte @Nullable [] add(ByteReader prefix, ByteBuffer data) {
    int announced = prefix.size("length of a fragmented message");
    int position = prefix.size("position of a fragment");
    int part = data.remaining();
    if (filled == 0) {
      if (announced > messageBytesMax) {
        throw new MalformedBytesException(
            "a fragmented message declares "
                + announced
                + " bytes; at most "
                + messageBytesMax
                + " are accepted");
      }
      total = announced;
    }
    if (announced != total || position != filled || part == 0 || part > total - filled) {
      throw new MalformedBytesException(
          "invalid fragment: length "
              + part
              + ", offset "
              + position
              + ", total size "
              + announced
              + "; expected length 1 to "
              + (total - filled)
              + ", offset "
              + filled
              + ", total size "
              + total);
    }
    int needed = filled + part;
    if (message.length < needed) {
      int grown =
          Math.max(Math.max(needed, TRUSTED_BYTES), (int) Math.min(2L * message.length, total));
      message = Arrays.copyOf(message, Math.min(grown, total));
    }
    data.get(message, filled, part);
    filled = needed;
    if (filled < total) {
      return null;
    }
    byte[] whole = message.length == total ? message : Arrays.copyOf(message, total);
    message = new byte[0];
    filled = 0;
    return whole;
  }
}
