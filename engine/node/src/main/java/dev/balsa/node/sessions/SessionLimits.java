package dev.balsa.node.sessions;

import dev.balsa.core.Check;

/**
 * The limits of sessions. The command that opens a session stores its limits in the log, because
 * members with different settings must still give the same answers.
 *
 * @param sessionsMax open sessions; when there are more, the one that was idle longest expires; 1
 *     to 100,000, standard 1,000
 * @param resultsMax results of one session that the client has not acknowledged. So a client's
 *     commands can be at most this far ahead of its oldest unanswered one; 1 to 65,536, standard
 *     4,096
 * @param resultBytesMax the same in bytes, with {@value #OVERHEAD_BYTES} bytes added for each
 *     result. Commands beyond it are refused, so there is at most one result more; 1 KiB to 1 GiB,
 *     standard 4 MiB
 * @param bytesMax the same for all sessions together; 1 KiB to 16 GiB, standard 256 MiB
 * @param timeoutMillis idle time, in log time, after which a session expires; 100 to 86,400,000,
 *     standard 60,000
 */
public record SessionLimits(
    int sessionsMax, int resultsMax, int resultBytesMax, long bytesMax, int timeoutMillis) {
  /** Bytes added to the length of each result. */
  public static final int OVERHEAD_BYTES = 64;

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  /** Good values for most programs. */
  public static final SessionLimits STANDARD =
      new SessionLimits(1_000, 4_096, 4 * MIB, 256L * MIB, 60_000);

  /**
   * Checks all ranges.
   *
   * @throws IllegalArgumentException naming the limit, its value and its range
   */
  public SessionLimits {
    Check.range("sessionsMax", sessionsMax, 1, 100_000);
    Check.range("resultsMax", resultsMax, 1, 65_536);
    Check.range("resultBytesMax", resultBytesMax, KIB, GIB);
    Check.range("bytesMax", bytesMax, KIB, 16 * GIB);
    Check.range("timeoutMillis", timeoutMillis, 100, 86_400_000);
  }

  /** The same limits with another idle time, in milliseconds. */
  public SessionLimits withTimeout(int newTimeoutMillis) {
    return new SessionLimits(sessionsMax, resultsMax, resultBytesMax, bytesMax, newTimeoutMillis);
  }

  /**
   * The most that one command can advance log time, in milliseconds, and the interval at which an
   * idle client keeps its session alive: a quarter of the idle time.
   */
  int stepMillis() {
    return timeoutMillis / 4;
  }
}
