package dev.balsa.node.snapshots;

/**
 * Limits the bytes that are sent in a second: after each chunk it waits for as long as the chunk
 * takes at that rate.
 */
final class SendRate {
  private final long bytesPerSecond;
  private long freeNanos = Long.MIN_VALUE;

  SendRate(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Whether a chunk may be sent now. */
  boolean allows(long nowNanos) {
    return nowNanos >= freeNanos;
  }

  /** A chunk was sent. */
  void sent(int bytes, long nowNanos) {
    freeNanos = nowNanos + (long) (bytes * 1e9 / bytesPerSecond);
  }

  /** When the next chunk may be sent. */
  long freeNanos() {
    return freeNanos;
  }
}
