package dev.balsa.kv.requests;

/**
 * Advances log time to {@code fromMillis + elapsedMillis}, unless it is there already, and ends the
 * leases that are due. So a tick that arrives twice, or after those of a later leader, counts no
 * time twice. The answer is a {@link dev.balsa.kv.responses.TickResponse}.
 *
 * @param fromMillis the log time that the proposer has seen in its store
 * @param elapsedMillis real time since then; more than {@link #ELAPSED_MILLIS_MAX} may end leases
 *     early
 */
public record TickRequest(long fromMillis, long elapsedMillis) implements ControlRequest {
  /**
   * The most that a leader counts in one tick. Each lease gets this much beyond its time to live.
   */
  public static final long ELAPSED_MILLIS_MAX = 500;
}
