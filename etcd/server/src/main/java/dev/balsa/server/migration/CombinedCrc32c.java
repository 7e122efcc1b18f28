package dev.balsa.server.migration;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The CRC-32C of a byte string, of which some parts are known only by their own checksums. A
 * checksum is a polynomial over GF(2), and that of A followed by B is {@code crc(A) * x^(8 *
 * length(B)) + crc(B)}, modulo the generator. Not thread-safe.
 */
final class CombinedCrc32c {
  /** The generator without its leading term. As in a checksum, the highest bit stands for x^0. */
  private static final int GENERATOR = 0x82f63b78;

  private static final int ONE = 1 << 31;

  /** Holds x^(8 * digit * 256^position) at {@code [position][digit]}, for the bytes of a length. */
  private static final int[][] SHIFTS = shifts();

  private final CRC32C part = new CRC32C();
  private int value;

  /** Appends the remaining bytes of a buffer. */
  void append(ByteBuffer bytes) {
    int length = bytes.remaining();
    part.reset();
    part.update(bytes);
    append((int) part.getValue(), length);
  }

  /** Appends bytes that have the given checksum and number. */
  void append(int crc, int length) {
    for (int position = 0, rest = length; rest != 0; position++, rest >>>= Byte.SIZE) {
      value = multiply(value, SHIFTS[position][rest & 0xff]);
    }
    value ^= crc;
  }

  int value() {
    return value;
  }

  private static int[][] shifts() {
    int[][] shifts = new int[Integer.BYTES][1 << Byte.SIZE];
    int step = ONE >>> Byte.SIZE;
    for (int[] powers : shifts) {
      int power = ONE;
      for (int digit = 0; digit < powers.length; digit++) {
        powers[digit] = power;
        power = multiply(power, step);
      }
      step = power;
    }
    return shifts;
  }

  /** Uses masks instead of branches, which would be unpredictable. */
  private static int multiply(int left, int right) {
    int product = 0;
    int shifted = right;
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      product ^= shifted & ((left << bit) >> 31);
      shifted = (shifted >>> 1) ^ (GENERATOR & -(shifted & 1));
    }
    return product;
  }
}
