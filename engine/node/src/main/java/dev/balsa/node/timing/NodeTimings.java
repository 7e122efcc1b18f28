package dev.balsa.node.timing;

/**
 * How long the work of a node has taken since its start. The histograms go on counting.
 *
 * @param logSyncs each write and sync of the log
 * @param applies each turn in which the applier has applied entries
 */
public record NodeTimings(DurationHistogram logSyncs, DurationHistogram applies) {
  /** Empty histograms with etcd's buckets, from 1 ms to 8 s. */
  public NodeTimings() {
    this(DurationHistogram.doubling(1_000_000, 14), DurationHistogram.doubling(1_000_000, 14));
  }
}
