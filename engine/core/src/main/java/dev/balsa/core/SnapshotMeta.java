package dev.balsa.core;

/**
 * The metadata of a snapshot (§7).
 *
 * @param index lastIncludedIndex; at least 1
 * @param term lastIncludedTerm; at least 1
 * @param configuration the latest configuration as of that index
 */
public record SnapshotMeta(long index, long term, Configuration configuration) {
  /**
   * Validates the metadata.
   *
   * @throws IllegalArgumentException if the index or term is not positive, or there are no voters
   */
  public SnapshotMeta {
    if (index < 1 || term < 1) {
      throw new IllegalArgumentException(
          "snapshot index and term must be positive: index " + index + ", term " + term);
    }
    if (configuration.isNone()) {
      throw new IllegalArgumentException("the snapshot at index " + index + " has no voters");
    }
  }

  /** Returns the start of the log that follows this snapshot. */
  public LogId logStart() {
    return new LogId(index, term);
  }
}
