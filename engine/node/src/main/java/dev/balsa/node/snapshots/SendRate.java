package dev.balsa.node.snapshots;

/**
 * Limits the send rate by delaying each chunk for the time that the previous one takes at that
 * rate.
 */
final class SendRate {
  private final long bytesPerSecond;
  private long freeNanos = Long.MIN_VALUE;

  SendRate(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Returns whether a chunk may be sent now. */
  boolean allows(long nowNanos) {
    return nowNanos >= freeNanos;
  }

  /**
   * Records that a chunk was sent.
   *
   * @param turnNanos the start of the turn. Counting from there lets a transfer make up for the
   *     time that the turn spent on other work
   */
  void sent(int bytes, long turnNanos) {
    freeNanos = Math.max(freeNanos, turnNanos) + (long) (bytes * 1e9 / bytesPerSecond);
  }

  /** Returns the time at which the next chunk may be sent. */
  long freeNanos() {
    return freeNanos;
  }
}
