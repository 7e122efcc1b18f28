package dev.balsa.core;

/**
 * Reads values in the format that {@link ByteWriter} writes. For any input, each method either
 * returns a value in its range or throws {@link MalformedBytesException}; a declared length is
 * checked against the remaining bytes before anything is allocated. Each method takes the name of
 * the value for use in error messages.
 */
public final class ByteReader {
  private final String subject;
  private final Bytes from;
  private final byte[] array;
  private final int offset;
  private int position;

  /**
   * Creates a reader positioned at the first byte.
   *
   * @param subject the name of the input in error messages, for example "a configuration"
   */
  public ByteReader(String subject, Bytes from) {
    this.subject = subject;
    this.from = from;
    this.array = from.sharedArray();
    this.offset = from.sharedOffset();
  }

  public int remaining() {
    return from.length() - position;
  }

  /** Reads an unsigned byte. */
  public int octet(String name) {
    return array[take(name, 1)] & 0xff;
  }

  public boolean bool(String name) {
    int value = octet(name);
    if (value > 1) {
      throw new MalformedBytesException(name + " is " + value + "; it must be 0 or 1");
    }
    return value == 1;
  }

  /** Reads an unsigned two-byte integer. */
  public int unsignedShort(String name) {
    int at = take(name, 2);
    return (array[at] & 0xff) << 8 | (array[at + 1] & 0xff);
  }

  /** Reads a non-negative four-byte length or limit. */
  public int size(String name) {
    int value = bigEndian(take(name, Integer.BYTES));
    if (value < 0) {
      throw new MalformedBytesException(
          name
              + " is "
              + Integer.toUnsignedString(value)
              + "; the maximum is "
              + Integer.MAX_VALUE);
    }
    return value;
  }

  /** Reads a signed eight-byte integer. */
  public long anyLong(String name) {
    int at = take(name, Long.BYTES);
    return (long) bigEndian(at) << 32 | (bigEndian(at + 4) & 0xffffffffL);
  }

  /** Reads a non-negative eight-byte integer, such as a term or an index. */
  public long count(String name) {
    long value = anyLong(name);
    if (value < 0) {
      throw new MalformedBytesException(name + " is " + value + "; it cannot be negative");
    }
    return value;
  }

  /** Reads an eight-byte member ID. */
  public long member(String name) {
    long value = anyLong(name);
    if (value <= 0) {
      throw new MalformedBytesException(name + " is " + value + "; member IDs must be positive");
    }
    return value;
  }

  /** Reads a four-byte count of elements, each at least {@code elementBytesMin} bytes long. */
  public int elements(String name, int elementBytesMin) {
    int value = size(name);
    if (value > remaining() / elementBytesMin) {
      throw new MalformedBytesException(
          name
              + " declares "
              + value
              + " elements of at least "
              + elementBytesMin
              + " bytes; "
              + remaining()
              + " bytes remain");
    }
    return value;
  }

  /** Reads a varint: seven bits per byte, least significant group first. */
  public long varint(String name) {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      int octet = octet(name);
      value |= (octet & 0x7fL) << shift;
      if (octet < 0x80) {
        if (shift == 63 && octet > 1) {
          break;
        }
        return value;
      }
    }
    throw malformed("has more than 64 bits for " + name);
  }

  /** Reads a varint count of elements, each at least one byte long. */
  public int elements(String name) {
    long value = varint(name);
    if (value < 0 || value > remaining()) {
      throw malformed(
          "declares "
              + Long.toUnsignedString(value)
              + " for "
              + name
              + ", which exceeds the remaining bytes");
    }
    return (int) value;
  }

  /** Reads a varint length and that many bytes, without copying them. */
  public Bytes bytes(String name) {
    return bytes(name, elements(name));
  }

  /** Reads the given number of bytes without copying them. */
  public Bytes bytes(String name, int length) {
    take(name, length);
    return from.slice(position - length, position);
  }

  /** Reads the given number of bytes, which must be valid UTF-8. */
  public String text(String name, int length) {
    Bytes bytes = bytes(name, length);
    String text = bytes.utf8();
    if (!Bytes.utf8(text).equals(bytes)) {
      throw malformed("has invalid UTF-8 in " + name);
    }
    return text;
  }

  /** Reads all remaining bytes without copying them. */
  public Bytes rest() {
    return bytes("the rest", remaining());
  }

  /** Checks that no bytes remain. */
  public void end() {
    if (remaining() > 0) {
      throw malformed("has " + remaining() + " trailing bytes");
    }
  }

  /** Returns an exception whose message includes the current position. */
  public MalformedBytesException malformed(String what) {
    return new MalformedBytesException(
        subject + " of " + from.length() + " bytes " + what + ", at byte " + position);
  }

  private int take(String name, int bytes) {
    if (bytes > remaining()) {
      throw malformed("is truncated in " + name);
    }
    int at = offset + position;
    position += bytes;
    return at;
  }

  private int bigEndian(int at) {
    return array[at] << 24
        | (array[at + 1] & 0xff) << 16
        | (array[at + 2] & 0xff) << 8
        | (array[at + 3] & 0xff);
  }
}
