package dev.balsa.node.sessions;

import dev.balsa.core.Check;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * The limits of sessions. They are stored in the log by the command that opens a session, so that
 * members with different settings still return the same results.
 *
 * <p>A {@linkplain dev.balsa.node.StateMachine#isResultDiscardable discardable} result counts as
 * empty toward the limits in bytes. Such results are measured separately against the same limits,
 * and are discarded once one is reached. However, a session may always store {@code bytesMax /
 * sessionsMax} bytes of them, so in total they can take twice {@code bytesMax}, plus one result.
 *
 * @param sessionsMax the maximum number of open sessions. Beyond it, a remote session replaces one
 *     of an owner that has at least two more, or is rejected; any other replaces the least recently
 *     used; 1 to 100,000; the default is 1,000
 * @param resultsMax the maximum number of unacknowledged results per session, which also limits how
 *     far a client can run ahead of its oldest outstanding command; 1 to 65,536; the default is
 *     4,096
 * @param resultBytesMax the maximum total size of those results, plus {@value #OVERHEAD_BYTES}
 *     bytes each. Commands are rejected once it is reached, so it is exceeded by at most one
 *     result; 1 KiB to 1 GiB; the default is 4 MiB
 * @param bytesMax the same limit across all sessions. When it is reached, a command closes the
 *     largest sessions of any owner that holds over twice as much as its own; 1 KiB to 16 GiB; the
 *     default is 256 MiB
 * @param timeoutMillis the idle time, in log time, after which a session expires; 100 to
 *     86,400,000; the default is 60,000
 */
@RecordBuilder
public record SessionLimits(
    int sessionsMax, int resultsMax, int resultBytesMax, long bytesMax, int timeoutMillis)
    implements SessionLimitsBuilder.With {
  /** The per-result overhead, in bytes. */
  public static final int OVERHEAD_BYTES = 160;

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  /** The default limits. */
  public static final SessionLimits DEFAULT =
      new SessionLimits(
          /* sessionsMax= */ 1_000,
          /* resultsMax= */ 4_096,
          /* resultBytesMax= */ 4 * MIB,
          /* bytesMax= */ 256L * MIB,
          /* timeoutMillis= */ 60_000);

  /**
   * Validates the limits.
   *
   * @throws IllegalArgumentException if a limit is out of range
   */
  public SessionLimits {
    Check.range("sessionsMax", sessionsMax, 1, 100_000);
    Check.range("resultsMax", resultsMax, 1, 65_536);
    Check.range("resultBytesMax", resultBytesMax, KIB, GIB);
    Check.range("bytesMax", bytesMax, KIB, 16 * GIB);
    Check.range("timeoutMillis", timeoutMillis, 100, 86_400_000);
  }

  /**
   * Returns a quarter of the idle timeout. This is both the keep-alive interval and the maximum
   * amount by which one command can advance log time.
   */
  public int stepMillis() {
    return timeoutMillis / 4;
  }
}
