package dev.balsa.core;

/**
 * What the leader has heard from one follower. Any response in the current term shows that the
 * follower is reachable and recognizes this leader.
 */
final class Contact {
  /** The time of the last response, or at first the time at which tracking started. */
  private long lastNanos;

  /** The last time the follower made progress or had all committed entries. */
  private long advancedNanos;

  private long echoedRound;
  private boolean responded;
  private boolean disconnected;

  Contact(long nowNanos) {
    this.lastNanos = nowNanos;
  }

  void recordResponse(long nowNanos, long round, boolean hadAllCommitted) {
    if (!responded || hadAllCommitted) {
      advancedNanos = nowNanos;
    }
    responded = true;
    disconnected = false;
    lastNanos = nowNanos;
    echoedRound = Math.max(echoedRound, round);
  }

  /** Records that the last response has acknowledged more entries. */
  void advanced() {
    advancedNanos = lastNanos;
  }

  void recordDisconnection() {
    disconnected = true;
  }

  long lastNanos() {
    return lastNanos;
  }

  long echoedRound() {
    return echoedRound;
  }

  boolean hasResponded() {
    return responded;
  }

  /** Returns whether the follower's connection has closed since its last response. */
  boolean isDisconnected() {
    return disconnected;
  }

  /** Returns whether the follower has not responded for at least the given duration. */
  boolean isSilent(long nowNanos, long nanos) {
    return nowNanos - lastNanos >= nanos;
  }

  /** Returns how long the follower has responded without progress while it lacked entries. */
  long stuckNanos() {
    return Math.max(0, lastNanos - advancedNanos);
  }
}
