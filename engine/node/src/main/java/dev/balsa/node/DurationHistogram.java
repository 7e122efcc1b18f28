package dev.balsa.node;

import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.LongStream;

/** A Prometheus-style histogram of durations. Thread-safe. */
public final class DurationHistogram {
  private final long[] boundsNanos;

  /** The last count is for durations above all bounds. */
  private final AtomicLongArray counts;

  private final AtomicLong sumNanos = new AtomicLong();

  /** Creates a histogram with the given ascending upper bucket bounds. */
  public DurationHistogram(long... boundsNanos) {
    this.boundsNanos = boundsNanos.clone();
    this.counts = new AtomicLongArray(boundsNanos.length + 1);
  }

  /** Returns a histogram in which each bound is twice the previous one. */
  public static DurationHistogram doubling(long firstNanos, int buckets) {
    return new DurationHistogram(LongStream.range(0, buckets).map(i -> firstNanos << i).toArray());
  }

  /** Records a duration. */
  public void record(long nanos) {
    int bucket = 0;
    while (bucket < boundsNanos.length && nanos > boundsNanos[bucket]) {
      bucket++;
    }
    counts.incrementAndGet(bucket);
    sumNanos.addAndGet(nanos);
  }

  /**
   * Returns, for each bound in nanoseconds, the number of durations less than or equal to it. The
   * last bound is {@link Long#MAX_VALUE}.
   */
  public NavigableMap<Long, Long> cumulativeCounts() {
    NavigableMap<Long, Long> cumulative = new TreeMap<>();
    long sum = 0;
    for (int i = 0; i < counts.length(); i++) {
      sum += counts.get(i);
      cumulative.put(i < boundsNanos.length ? boundsNanos[i] : Long.MAX_VALUE, sum);
    }
    return cumulative;
  }

  /** Returns the sum of all durations. */
  public long sumNanos() {
    return sumNanos.get();
  }
}
