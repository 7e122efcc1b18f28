package dev.balsa.log.directory;

import java.util.function.LongSupplier;

/**
 * The id of a member in configurations and messages. It contains the member's number from the
 * settings and, after the member has lost its data directory, a random part for the new directory.
 * So an id with another directory is another voter, and the votes and acknowledgements of the lost
 * directory are not expected from its replacement. See docs/server/repair.md.
 */
public final class MemberId {
  /*
   * Bit 47 marks a replacement; the 31 bits below it are random, the last 16 are the number. Such
   * an id fits into the 53 bits of a JSON number.
   */
  /** The highest number of a member that can have a replacement. */
  public static final long NUMBER_MAX = 0xffff;

  private static final long MARK = 1L << 47;
  private static final int NUMBER_BITS = 16;

  private MemberId() {}

  /**
   * Creates an id for the next data directory of a member.
   *
   * @param number 1 to {@value #NUMBER_MAX}
   * @param random source of the random part
   * @throws IllegalArgumentException if the number is out of range
   */
  public static long successor(long number, LongSupplier random) {
    if (number < 1 || number > NUMBER_MAX) {
      throw new IllegalArgumentException(
          "member "
              + number
              + " cannot come back by itself: its number must be from 1 to "
              + NUMBER_MAX);
    }
    return MARK | (random.getAsLong() & (MARK - 1) & ~NUMBER_MAX) | number;
  }

  /** Whether an id belongs to a replacement, so not to the first data directory of a member. */
  public static boolean isSuccessor(long id) {
    return id >>> 47 == 1;
  }

  /** The number of a member in the settings. */
  public static long number(long id) {
    return isSuccessor(id) ? id & NUMBER_MAX : id;
  }

  /** Whether two ids belong to the same member, perhaps with different data directories. */
  public static boolean isSameNumber(long id, long other) {
    return number(id) == number(other);
  }

  /**
   * A text for people: the number, and for a replacement also the random part, for example {@code
   * 3~1f2e3d4c}.
   */
  public static String text(long id) {
    return isSuccessor(id)
        ? String.format("%d~%08x", number(id), (id & ~MARK) >>> NUMBER_BITS)
        : Long.toString(id);
  }
}
