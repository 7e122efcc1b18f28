package dev.balsa.lab.mirror;

import dev.balsa.core.Check;

/**
 * The bounds of the mirrors.
 *
 * @param logLinesMax the most client commands that the {@code .log} mirror shows, the last ones; 1
 *     to 10,000,000
 * @param fileBytesMax approximate size limit of each mirror, in bytes; 4 KiB to 1 GiB
 * @param waitingBytesMax entries that wait to be rendered; above it the thread that adds more
 *     renders them itself; 4 KiB to 1 GiB
 * @param watchMillis time between two checks whether another program changed a mirror; 10 to 60,000
 */
public record MirrorSettings(
    int logLinesMax, int fileBytesMax, int waitingBytesMax, int watchMillis) {
  private static final int MIB = 1 << 20;
  private static final int GIB = 1 << 30;

  /** 10,000 lines, 8 MiB, 32 MiB, half a second. */
  public static final MirrorSettings STANDARD = new MirrorSettings(10_000, 8 * MIB, 32 * MIB, 500);

  /**
   * Checks every bound.
   *
   * @throws IllegalArgumentException naming the setting, its value and its range
   */
  public MirrorSettings {
    Check.range("logLinesMax", logLinesMax, 1, 10_000_000);
    Check.range("fileBytesMax", fileBytesMax, 4096, GIB);
    Check.range("waitingBytesMax", waitingBytesMax, 4096, GIB);
    Check.range("watchMillis", watchMillis, 10, 60_000);
  }
}
