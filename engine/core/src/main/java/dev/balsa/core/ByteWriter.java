package dev.balsa.core;

import java.util.Arrays;

/** Writes numbers and byte strings sequentially, in the format that {@link ByteReader} reads. */
public final class ByteWriter {
  /** The maximum number of bytes that {@link #varint} writes. */
  public static final int VARINT_BYTES_MAX = 10;

  private byte[] array;
  private int length;

  public ByteWriter(int sizeHint) {
    array = new byte[Math.max(sizeHint, 16)];
  }

  /** Writes one byte. */
  public ByteWriter octet(int value) {
    reserve(1);
    array[length++] = (byte) value;
    return this;
  }

  /** Writes two bytes, big-endian. */
  public ByteWriter unsignedShort(int value) {
    return octet(value >>> 8).octet(value);
  }

  /** Writes eight bytes, big-endian. */
  public ByteWriter anyLong(long value) {
    reserve(Long.BYTES);
    for (int shift = Long.SIZE - 8; shift >= 0; shift -= 8) {
      array[length++] = (byte) (value >>> shift);
    }
    return this;
  }

  /**
   * Writes seven bits per byte, least significant group first. A negative number takes ten bytes.
   */
  public ByteWriter varint(long value) {
    reserve(VARINT_BYTES_MAX);
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      array[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    array[length++] = (byte) rest;
    return this;
  }

  /** Returns the number of bytes that {@link #varint} writes for the value. */
  public static int varintBytes(long value) {
    return Math.max(1, (Long.SIZE - Long.numberOfLeadingZeros(value) + 6) / 7);
  }

  /** Writes the length as a varint, followed by the bytes. */
  public ByteWriter bytes(Bytes value) {
    return varint(value.length()).raw(value);
  }

  /** Writes the bytes without a length prefix. */
  public ByteWriter raw(Bytes value) {
    reserve(value.length());
    System.arraycopy(value.sharedArray(), value.sharedOffset(), array, length, value.length());
    length += value.length();
    return this;
  }

  public int length() {
    return length;
  }

  /** Returns a view of the bytes written. The view must not be used after {@link #clear}. */
  public Bytes written() {
    return Bytes.wrap(array, 0, length);
  }

  /** Resets this writer, reusing its array. */
  public void clear() {
    length = 0;
  }

  private void reserve(int more) {
    if (more > array.length - length) {
      int doubled = Math.min(array.length, Integer.MAX_VALUE / 2) * 2;
      array = Arrays.copyOf(array, Math.max(doubled, Math.addExact(length, more)));
    }
  }
}
