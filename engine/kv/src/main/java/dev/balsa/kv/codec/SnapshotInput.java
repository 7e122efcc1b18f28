package dev.balsa.kv.codec;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.PutSequentialRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Reads the output of {@link SnapshotOutput} through a buffer. Memory for a declared length is
 * allocated only as the bytes arrive.
 */
public final class SnapshotInput {
  /**
   * The maximum length of a key or value, in bytes: the 64 MiB command limit plus the digits that
   * {@link PutSequentialRequest} appends.
   */
  public static final int BYTES_MAX = (64 << 20) + PutSequentialRequest.DIGITS;

  private final InputStream from;
  private final CRC32C checksum = new CRC32C();
  private final byte[] buffer = new byte[SnapshotOutput.BUFFER_BYTES];
  private byte[] key = new byte[0];
  private byte[] value = new byte[0];
  private int position;
  private int limit;
  private int summed;
  private long bytesBefore;

  public SnapshotInput(InputStream from) {
    this.from = from;
  }

  /** Returns the number of bytes that have been read. */
  public long position() {
    return bytesBefore + position;
  }

  public int octet() throws IOException {
    if (position == limit && !more()) {
      throw malformed("is truncated");
    }
    return buffer[position++] & 0xff;
  }

  public long varint() throws IOException {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      int octet = octet();
      value |= (octet & 0x7fL) << shift;
      if (octet < 0x80) {
        if (shift == 63 && octet > 1) {
          break;
        }
        return value;
      }
    }
    throw malformed("has a number of more than 64 bits");
  }

  public long varint(String name, long min, long max) throws IOException {
    long value = varint();
    if (value < min || value > max) {
      throw outOfRange(name, value, min, max);
    }
    return value;
  }

  private IOException outOfRange(String name, long number, long min, long max) {
    return malformed(
        "has " + number + " for " + name + ", outside the range " + min + " to " + max);
  }

  /**
   * Reads a key, which is valid until the next key is read. Reusing the array reduces garbage
   * during a restore.
   */
  public Bytes key() throws IOException {
    Bytes read = bytes("a key", key);
    key = read.sharedArray();
    return read;
  }

  /** Reads a value, which is valid until the next value is read. */
  public Bytes value() throws IOException {
    Bytes read = bytes("a value", value);
    value = read.sharedArray();
    return read;
  }

  /** Reads a byte string into a new array. */
  public Bytes bytes(String name) throws IOException {
    return bytes(name, new byte[0]);
  }

  private Bytes bytes(String name, byte[] reused) throws IOException {
    long announced = varint();
    if (announced < 0 || announced > BYTES_MAX) {
      throw outOfRange("the length of " + name, announced, 0, BYTES_MAX);
    }
    int length = (int) announced;
    byte[] array = length <= reused.length ? reused : new byte[Math.min(length, buffer.length)];
    int read = 0;
    while (read < length) {
      if (position == limit && !more()) {
        throw malformed("is truncated in " + name + ", " + (length - read) + " bytes short");
      }
      if (read == array.length) {
        array = Arrays.copyOf(array, (int) Math.min(length, 2L * read));
      }
      int part = Math.min(limit - position, Math.min(length, array.length) - read);
      System.arraycopy(buffer, position, array, read, part);
      position += part;
      read += part;
    }
    return Bytes.wrap(array, 0, length);
  }

  /** Verifies the checksum of all preceding bytes, and that no data follows it. */
  public void end() throws IOException {
    sum();
    long computed = checksum.getValue();
    long written = varint();
    if (computed != written) {
      throw malformed(
          "has checksum %08x, but the computed checksum is %08x".formatted(written, computed));
    }
    if (position < limit || more()) {
      throw malformed("has trailing data");
    }
  }

  public IOException malformed(String what) {
    return new IOException(
        "the snapshot of the key-value store "
            + what
            + ", at byte "
            + position()
            + "; it is corrupt or incomplete and was not restored: use another copy");
  }

  private boolean more() throws IOException {
    sum();
    bytesBefore += limit;
    summed = 0;
    position = 0;
    limit = Math.max(from.read(buffer), 0);
    return limit > 0;
  }

  private void sum() {
    checksum.update(buffer, summed, position - summed);
    summed = position;
  }
}
