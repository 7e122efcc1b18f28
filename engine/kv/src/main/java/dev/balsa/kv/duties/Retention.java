package dev.balsa.kv.duties;

import dev.balsa.kv.AutoCompaction;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Remembers which revision was current when, to find the oldest one that an {@link AutoCompaction}
 * keeps.
 */
final class Retention {
  /** The number of samples in the kept time. Up to one such part of it is kept too long. */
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
   * Notes the current revision, and returns the revision to compact at; 0 or less if all must stay.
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
