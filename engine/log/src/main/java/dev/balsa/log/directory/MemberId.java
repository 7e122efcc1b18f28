package dev.balsa.log.directory;

import java.util.function.LongSupplier;

/**
 * Utilities for the member IDs used in configurations and messages. An ID contains the configured
 * member number and, once the member has lost its data directory, a random part that identifies the
 * new directory. A replacement is therefore a different voter and is not bound by the votes and
 * acknowledgments of the lost directory. See docs/server/repair.md.
 */
public final class MemberId {
  /*
   * Bit 47 marks a replacement, the 31 bits below it are random, and the low 16 bits are the member
   * number. Such an ID fits in the 53 bits of a JSON number.
   */
  /** The highest member number that supports replacement. */
  public static final long NUMBER_MAX = 0xffff;

  private static final long MARK = 1L << 47;
  private static final int NUMBER_BITS = 16;

  private MemberId() {}

  /**
   * Creates an ID for a member's replacement data directory.
   *
   * @param number the member number, 1 to {@value #NUMBER_MAX}
   * @param random the source of the random part
   * @throws IllegalArgumentException if the number is out of range
   */
  public static long successor(long number, LongSupplier random) {
    if (number < 1 || number > NUMBER_MAX) {
      throw new IllegalArgumentException(
          "member "
              + number
              + " cannot rejoin automatically: its number must be from 1 to "
              + NUMBER_MAX);
    }
    return MARK | (random.getAsLong() & (MARK - 1) & ~NUMBER_MAX) | number;
  }

  /**
   * Returns whether an ID belongs to a replacement rather than to a member's original data
   * directory.
   */
  public static boolean isSuccessor(long id) {
    return id >>> 47 == 1;
  }

  /** Returns whether a member can have a {@link #successor}. */
  public static boolean isReplaceable(long id) {
    return number(id) <= NUMBER_MAX;
  }

  /** Returns the configured member number for an ID. */
  public static long number(long id) {
    return isSuccessor(id) ? id & NUMBER_MAX : id;
  }

  /**
   * Returns whether two IDs belong to the same member, possibly with different data directories.
   */
  public static boolean isSameNumber(long id, long other) {
    return number(id) == number(other);
  }

  /**
   * Formats an ID for display: the member number, plus the random part for a replacement, as in
   * {@code 3~1f2e3d4c}.
   */
  public static String text(long id) {
    return isSuccessor(id)
        ? String.format("%d~%08x", number(id), (id & ~MARK) >>> NUMBER_BITS)
        : Long.toString(id);
  }

  /**
   * Reverses {@link #text}.
   *
   * @throws IllegalArgumentException if the text is not an ID
   */
  public static long parse(String text) {
    String[] parts = text.split("~", 2);
    long number = Long.parseLong(parts[0]);
    return parts.length == 1
        ? number
        : successor(number, () -> Long.parseLong(parts[1], 16) << NUMBER_BITS);
  }
}
