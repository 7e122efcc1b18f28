package dev.balsa.lab.nodefiles;

import dev.balsa.core.Check;

/**
 * The limits of the mirrors.
 *
 * @param logLinesMax the maximum number of recent client commands in the {@code .log} mirror, 1 to
 *     10,000,000
 * @param fileBytesMax the approximate size limit of each mirror, 4 KiB to 1 GiB
 * @param waitingBytesMax the size of queued entries above which the calling thread renders them
 *     itself, 4 KiB to 1 GiB
 * @param watchMillis the interval between checks for changes by other processes, 10 to 60,000
 */
public record MirrorSettings(
    int logLinesMax, int fileBytesMax, int waitingBytesMax, int watchMillis) {
  private static final int MIB = 1 << 20;
  private static final int GIB = 1 << 30;

  /** The defaults: 10,000 lines, 8 MiB per file, 32 MiB queued, and a check every 500 ms. */
  public static final MirrorSettings DEFAULT = new MirrorSettings(10_000, 8 * MIB, 32 * MIB, 500);

  /**
   * Validates the limits.
   *
   * @throws IllegalArgumentException if a setting is out of range
   */
  public MirrorSettings {
    Check.range("logLinesMax", logLinesMax, 1, 10_000_000);
    Check.range("fileBytesMax", fileBytesMax, 4096, GIB);
    Check.range("waitingBytesMax", waitingBytesMax, 4096, GIB);
    Check.range("watchMillis", watchMillis, 10, 60_000);
  }
}
