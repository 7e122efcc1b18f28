package dev.balsa.core;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * An immutable byte string that is compared by content, in unsigned lexicographic order.
 *
 * <p>Commands, keys and values use this class because arrays are mutable and compared by identity.
 * An instance may be a view of a larger array, so a payload can pass from the network to the disk
 * without being copied. Thread-safe.
 */
public final class Bytes implements Comparable<Bytes> {
  /** The empty byte string. */
  public static final Bytes EMPTY = new Bytes(new byte[0], 0, 0);

  private final byte[] array;
  private final int offset;
  private final int length;

  private Bytes(byte[] array, int offset, int length) {
    this.array = array;
    this.offset = offset;
    this.length = length;
  }

  /** Wraps an array without copying it. The caller must not modify the array afterward. */
  public static Bytes wrap(byte[] array) {
    return array.length == 0 ? EMPTY : new Bytes(array, 0, array.length);
  }

  /**
   * Wraps a range of an array without copying it. The caller must not modify that range afterward.
   *
   * @throws IndexOutOfBoundsException if the range is out of bounds
   */
  public static Bytes wrap(byte[] array, int offset, int length) {
    if (offset < 0 || length < 0 || offset > array.length - length) {
      throw new IndexOutOfBoundsException(
          "offset "
              + offset
              + " and length "
              + length
              + " out of bounds for length "
              + array.length);
    }
    return length == 0 ? EMPTY : new Bytes(array, offset, length);
  }

  /** Returns the UTF-8 encoding of the string. */
  public static Bytes utf8(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the number of bytes. */
  public int length() {
    return length;
  }

  public boolean isEmpty() {
    return length == 0;
  }

  /**
   * Returns the byte at the given position.
   *
   * @throws IndexOutOfBoundsException unless {@code 0 <= position < length()}
   */
  public byte at(int position) {
    if (position < 0 || position >= length) {
      throw new IndexOutOfBoundsException(
          "position " + position + " out of bounds for " + length + " bytes");
    }
    return array[offset + position];
  }

  /** Returns a view of the range from {@code from} (inclusive) to {@code to} (exclusive). */
  public Bytes slice(int from, int to) {
    if (from < 0 || to < from || to > length) {
      throw new IndexOutOfBoundsException(
          "range from " + from + " to " + to + " out of bounds for " + length + " bytes");
    }
    return wrap(array, offset + from, to - from);
  }

  /** Returns a copy of the bytes as an array. */
  public byte[] toArray() {
    return Arrays.copyOfRange(array, offset, offset + length);
  }

  /** Returns the backing array, for writing without a copy. The caller must not modify it. */
  public byte[] sharedArray() {
    return array;
  }

  /** Returns the offset of the first byte in {@link #sharedArray()}. */
  public int sharedOffset() {
    return offset;
  }

  /** Decodes the bytes as UTF-8, substituting the replacement character for malformed input. */
  public String utf8() {
    return new String(array, offset, length, StandardCharsets.UTF_8);
  }

  @Override
  public int compareTo(Bytes other) {
    int common = Math.min(length, other.length);
    int at =
        Arrays.mismatch(
            array, offset, offset + common, other.array, other.offset, other.offset + common);
    return at < 0
        ? length - other.length
        : (array[offset + at] & 0xff) - (other.array[other.offset + at] & 0xff);
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof Bytes bytes
            && Arrays.equals(
                array,
                offset,
                offset + length,
                bytes.array,
                bytes.offset,
                bytes.offset + bytes.length));
  }

  @Override
  public int hashCode() {
    int hash = 1;
    for (int i = offset; i < offset + length; i++) {
      hash = 31 * hash + array[i];
    }
    return hash;
  }

  /** Returns at most the first 40 bytes, with all but printable ASCII escaped as {@code \xx}. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    int shown = Math.min(length, 40);
    for (int i = 0; i < shown; i++) {
      int value = array[offset + i] & 0xff;
      if (value >= 0x20 && value < 0x7f && value != '\\') {
        text.append((char) value);
      } else {
        text.append('\\')
            .append(Character.forDigit(value >> 4, 16))
            .append(Character.forDigit(value & 15, 16));
      }
    }
    return shown < length
        ? text.append("…(").append(length).append(" bytes)").toString()
        : text.toString();
  }
}
