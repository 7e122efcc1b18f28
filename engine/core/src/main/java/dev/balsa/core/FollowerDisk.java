package dev.balsa.core;

/** What one follower has reported about its disk. */
final class FollowerDisk {
  private boolean full;
  private long latencyNanos;

  /** The highest recent {@link #latencyNanos}, and when it was reported. */
  private long peakNanos;

  private long peakReportedNanos;

  void record(Message.AppendEntriesResponse response, long nowNanos, long halfLifeNanos) {
    full = response.diskFull();
    latencyNanos = response.diskMillis() * Timeouts.NANOS_PER_MILLI;
    if (latencyNanos >= recentLatencyNanos(nowNanos, halfLifeNanos)) {
      peakNanos = latencyNanos;
      peakReportedNanos = nowNanos;
    }
  }

  boolean isFull() {
    return full;
  }

  /** Returns the last reported write latency. */
  long latencyNanos() {
    return latencyNanos;
  }

  /**
   * Returns the last reported write latency, or a higher earlier one, halved for each half-life
   * since its report. The last one alone would hide a stall as soon as it ends, because the
   * response that waited for the stalled write has the latency from before it.
   */
  long recentLatencyNanos(long nowNanos, long halfLifeNanos) {
    long halvings = Math.min((nowNanos - peakReportedNanos) / halfLifeNanos, Long.SIZE - 1);
    return Math.max(latencyNanos, peakNanos >> halvings);
  }
}
