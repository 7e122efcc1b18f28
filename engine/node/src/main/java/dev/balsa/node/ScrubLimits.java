package dev.balsa.node;

import dev.balsa.core.Check;

/**
 * How a member reads its durable data again, to find rot before the data is needed.
 *
 * @param bytesPerSecond the highest rate; 4 KiB to 1 TiB, or 0 for never; standard 1 MiB
 * @param roundMillis shortest time from the start of one round through all data to the start of the
 *     next, and from the start of the member, which reads everything, to the first round; 100 to
 *     2,000,000,000, standard an hour
 */
public record ScrubLimits(long bytesPerSecond, int roundMillis) {
  private static final int KIB = 1 << 10;

  /** Good values for most programs. */
  public static final ScrubLimits STANDARD = new ScrubLimits(KIB * KIB, 3_600_000);

  /** Durable data is never read again. */
  public static final ScrubLimits NEVER = new ScrubLimits(0, 3_600_000);

  /**
   * Checks all ranges.
   *
   * @throws IllegalArgumentException naming the limit, its value and its range
   */
  public ScrubLimits {
    if (bytesPerSecond != 0) {
      Check.range("bytesPerSecond", bytesPerSecond, 4 * KIB, 1L << 40);
    }
    Check.range("roundMillis", roundMillis, 100, 2_000_000_000);
  }
}
