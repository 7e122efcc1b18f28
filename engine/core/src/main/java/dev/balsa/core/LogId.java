package dev.balsa.core;

/**
 * The start of a log, identified by the last entry that was discarded in favor of a snapshot (§7).
 *
 * @param index the index of that entry, or 0 if no entry has been discarded
 * @param term the term of that entry, or 0 if the index is 0
 */
public record LogId(long index, long term) {
  /** The start of a log that has never been compacted. */
  public static final LogId ORIGIN = new LogId(0, 0);

  /**
   * Validates the index and term.
   *
   * @throws IllegalArgumentException if either is negative, or exactly one is 0
   */
  public LogId {
    if (index < 0 || term < 0 || (index == 0) != (term == 0)) {
      throw new IllegalArgumentException(
          "invalid log position: index " + index + " and term " + term);
    }
  }
}
