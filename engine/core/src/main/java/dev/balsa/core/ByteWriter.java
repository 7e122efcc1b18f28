package dev.balsa.core;

import java.util.Arrays;

/** Writes numbers and strings of bytes one after the other, for {@link ByteReader}. */
public final class ByteWriter {
  /** The most bytes that {@link #varint} writes. */
  public static final int VARINT_BYTES_MAX = 10;

  private byte[] array;
  private int length;

  public ByteWriter(int sizeHint) {
    array = new byte[Math.max(sizeHint, 16)];
  }

  /** One byte. */
  public ByteWriter octet(int value) {
    reserve(1);
    array[length++] = (byte) value;
    return this;
  }

  /** Two bytes, big-endian. */
  public ByteWriter unsignedShort(int value) {
    return octet(value >>> 8).octet(value);
  }

  /** Eight bytes, big-endian. */
  public ByteWriter anyLong(long value) {
    reserve(Long.BYTES);
    for (int shift = Long.SIZE - 8; shift >= 0; shift -= 8) {
      array[length++] = (byte) (value >>> shift);
    }
    return this;
  }

  /** Seven bits to a byte, lowest first; a negative number takes ten bytes. */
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

  /** The number of bytes that {@link #varint} writes. */
  public static int varintBytes(long value) {
    return Math.max(1, (Long.SIZE - Long.numberOfLeadingZeros(value) + 6) / 7);
  }

  /** The length as a varint, and the bytes. */
  public ByteWriter bytes(Bytes value) {
    return varint(value.length()).raw(value);
  }

  /** The bytes without their length. */
  public ByteWriter raw(Bytes value) {
    reserve(value.length());
    System.arraycopy(value.sharedArray(), value.sharedOffset(), array, length, value.length());
    length += value.length();
    return this;
  }

  public int length() {
    return length;
  }

  /** Shares the array, so it must be done with before {@link #clear}. */
  public Bytes written() {
    return Bytes.wrap(array, 0, length);
  }

  /** Starts again at the beginning of the same array. */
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
