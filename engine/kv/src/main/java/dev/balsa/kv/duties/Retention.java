package dev.balsa.kv.duties;

import dev.balsa.kv.AutoCompaction;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Samples the current revision over time to find the oldest one that an {@link AutoCompaction}
 * retains.
 */
final class Retention {
  /**
   * The number of samples per retention period. History may be retained for up to one extra sample
   * interval.
   */
  private static final int SAMPLES = 50;

  private record Sample(long nanos, long revision) {}

  private final long keptNanos;
  private final long keptRevisions;
  private final Deque<Sample> samples = new ArrayDeque<>();
  private long oldEnough;

  public Retention(AutoCompaction settings) {
    this.keptNanos = settings.keptMillis() * 1_000_000;
    this.keptRevisions = settings.keptRevisions();
  }

  /**
   * Records the current revision and returns the revision to compact at, or 0 or less if all must
   * be retained.
   */
  public long oldestKept(long revision, long nowNanos) {
    if (samples.isEmpty() || nowNanos - samples.getLast().nanos >= keptNanos / SAMPLES) {
      samples.addLast(new Sample(nowNanos, revision));
    }
    while (!samples.isEmpty() && nowNanos - samples.getFirst().nanos >= keptNanos) {
      oldEnough = samples.removeFirst().revision;
    }
    return Math.min(oldEnough, revision - keptRevisions);
  }
}
