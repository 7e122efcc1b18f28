package dev.balsa.node;

import dev.balsa.core.Check;

/**
 * The limits for scrubbing, which rereads durable data to detect corruption before the data is
 * needed.
 *
 * @param bytesPerSecond the maximum read rate; 4 KiB to 1 TiB, or 0 to disable scrubbing; the
 *     default is 1 MiB
 * @param roundMillis the minimum interval between the starts of two passes. Startup counts as the
 *     first pass, although it does not read state files; 100 to 2,000,000,000; the default is one
 *     hour
 */
public record ScrubLimits(long bytesPerSecond, int roundMillis) {
  private static final int KIB = 1 << 10;

  /** The default limits. */
  public static final ScrubLimits DEFAULT =
      new ScrubLimits(/* bytesPerSecond= */ KIB * KIB, /* roundMillis= */ 3_600_000);

  /** Limits that disable scrubbing. */
  public static final ScrubLimits NEVER =
      new ScrubLimits(/* bytesPerSecond= */ 0, DEFAULT.roundMillis);

  /**
   * Validates the limits.
   *
   * @throws IllegalArgumentException if a limit is out of range
   */
  public ScrubLimits {
    if (bytesPerSecond != 0) {
      Check.range("bytesPerSecond", bytesPerSecond, 4 * KIB, 1L << 40);
    }
    Check.range("roundMillis", roundMillis, 100, 2_000_000_000);
  }
}
