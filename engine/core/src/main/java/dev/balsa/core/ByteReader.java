package dev.balsa.core;

/**
 * Reads bytes from front to end, as {@link ByteWriter} wrote them. For any bytes, a method returns
 * a value inside its range or throws {@link MalformedBytesException}; an announced length is
 * compared with the remaining bytes before anything is allocated. Each method takes the name of the
 * value, for the text of the error.
 */
public final class ByteReader {
  private final String subject;
  private final Bytes from;
  private final byte[] array;
  private final int offset;
  private int position;

  /**
   * Begins with the first byte.
   *
   * @param subject names the whole in errors, for example "a configuration"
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

  /** One byte, from 0 to 255. */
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

  /** Two bytes, from 0 to 65535. */
  public int unsignedShort(String name) {
    int at = take(name, 2);
    return (array[at] & 0xff) << 8 | (array[at + 1] & 0xff);
  }

  /** Four bytes: a length or limit, from 0. */
  public int size(String name) {
    int value = bigEndian(take(name, Integer.BYTES));
    if (value < 0) {
      throw new MalformedBytesException(
          name + " is " + Integer.toUnsignedString(value) + "; the most is " + Integer.MAX_VALUE);
    }
    return value;
  }

  /** Eight bytes. */
  public long anyLong(String name) {
    int at = take(name, Long.BYTES);
    return (long) bigEndian(at) << 32 | (bigEndian(at + 4) & 0xffffffffL);
  }

  /** Eight bytes: a term, an index or another number that is never negative. */
  public long count(String name) {
    long value = anyLong(name);
    if (value < 0) {
      throw new MalformedBytesException(name + " is " + value + "; it cannot be negative");
    }
    return value;
  }

  /** Eight bytes: a member id. */
  public long member(String name) {
    long value = anyLong(name);
    if (value <= 0) {
      throw new MalformedBytesException(name + " is " + value + "; member ids are positive");
    }
    return value;
  }

  /** Four bytes: the number of elements that follow, each of at least {@code elementBytesMin}. */
  public int elements(String name, int elementBytesMin) {
    int value = size(name);
    if (value > remaining() / elementBytesMin) {
      throw new MalformedBytesException(
          name
              + " announces "
              + value
              + " elements of at least "
              + elementBytesMin
              + " bytes; "
              + remaining()
              + " bytes are left");
    }
    return value;
  }

  /** Seven bits to a byte, lowest first. */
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

  /** A varint: the number of elements that follow, each of at least one byte. */
  public int elements(String name) {
    long value = varint(name);
    if (value < 0 || value > remaining()) {
      throw malformed(
          "announces " + Long.toUnsignedString(value) + " for " + name + " where less is left");
    }
    return (int) value;
  }

  /** A varint and then as many bytes, which are shared. */
  public Bytes bytes(String name) {
    return bytes(name, elements(name));
  }

  /** Bytes of a given length, which are shared. */
  public Bytes bytes(String name, int length) {
    take(name, length);
    return from.slice(position - length, position);
  }

  /** Everything up to the end, which is shared. */
  public Bytes rest() {
    return bytes("the rest", remaining());
  }

  /** Checks that nothing is left. */
  public void end() {
    if (remaining() > 0) {
      throw malformed("goes on for " + remaining() + " bytes after its end");
    }
  }

  /** An error that also says where the reader stands. */
  public MalformedBytesException malformed(String what) {
    return new MalformedBytesException(
        subject + " of " + from.length() + " bytes " + what + ", at byte " + position);
  }

  private int take(String name, int bytes) {
    if (bytes > remaining()) {
      throw malformed("ends in the middle of " + name);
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
