package dev.balsa.fuzz;

import java.util.Arrays;

/**
 * Reads an input as a list of changes to a valid file, which keeps the inputs for a large format
 * short. The empty input leaves the file unchanged.
 *
 * <p>A change is a position (2 bytes), an operation (1 byte) and its data. The low three bits of
 * the operation give a length from 1 to 8, and the next three select what happens at the position.
 */
public final class Changes {
  private Changes() {}

  /** Returns a changed copy of {@code valid}. Only its first 64 KiB can be addressed. */
  public static byte[] apply(byte[] valid, byte[] input) {
    byte[] file = valid.clone();
    for (int at = 0; at + 3 < input.length && file.length > 0; ) {
      int position = ((input[at] & 0xff) << 8 | (input[at + 1] & 0xff)) % file.length;
      int operation = input[at + 2] >> 3 & 7;
      int length = Math.min(1 + (input[at + 2] & 7), input.length - at - 3);
      byte[] data = Arrays.copyOfRange(input, at + 3, at + 3 + length);
      at += 3 + length;
      switch (operation) {
        case 4 -> file[position] = (byte) (file[position] + data[0]);
        case 5 -> file = splice(file, position, 0, data);
        case 6 -> file = splice(file, position, length, new byte[0]);
        case 7 -> file = Arrays.copyOf(file, position);
        default -> file = splice(file, position, length, data);
      }
    }
    return file;
  }

  private static byte[] splice(byte[] file, int position, int removed, byte[] inserted) {
    int rest = Math.max(0, file.length - position - removed);
    byte[] result = Arrays.copyOf(file, position + inserted.length + rest);
    System.arraycopy(inserted, 0, result, position, inserted.length);
    System.arraycopy(file, file.length - rest, result, result.length - rest, rest);
    return result;
  }
}
