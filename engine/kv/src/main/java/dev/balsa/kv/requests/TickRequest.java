package dev.balsa.kv.requests;

/**
 * Advances log time to at least {@code fromMillis + elapsedMillis} and expires the leases that are
 * due. A tick that is duplicated, or arrives after those of a later leader, therefore never counts
 * time twice. The response is a {@link dev.balsa.kv.responses.TickResponse}.
 *
 * @param fromMillis the log time that the proposer observed in its store
 * @param elapsedMillis the real time since that observation; more than {@link #ELAPSED_MILLIS_MAX}
 *     may expire leases early
 */
public record TickRequest(long fromMillis, long elapsedMillis) implements ControlRequest {
  /**
   * The maximum time that a leader counts in one tick. It is added to each lease's time to live.
   */
  public static final long ELAPSED_MILLIS_MAX = 500;
}
