package dev.balsa.kv.requests;

/**
 * Advances log time to at least {@code fromMillis + elapsedMillis} and expires the leases and
 * tokens that are due. A tick that is duplicated, or arrives after those of a later leader,
 * therefore never counts time twice. The response is a {@code TickResponse}.
 *
 * @param fromMillis a log time that the proposer has observed. The tick may count time from before
 *     a renewal at this log time or later
 * @param elapsedMillis how far the proposer's clock is ahead of that log time
 */
public record TickRequest(long fromMillis, long elapsedMillis) implements ControlRequest {
  /** The time that is added to the time to live of each lease and token. */
  public static final long MARGIN_MILLIS = 250;

  /**
   * Returns whether the tick counts more than the margin. It then restarts the leases and tokens
   * that were renewed at {@code fromMillis} or later, instead of charging them.
   */
  public boolean isLong() {
    return elapsedMillis > MARGIN_MILLIS;
  }
}
