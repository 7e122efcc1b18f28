package dev.balsa.core;

/**
 * The start of a log: the last entry that it no longer holds, because a snapshot replaces it (§7).
 *
 * @param index index of that entry, 0 if the log holds all entries
 * @param term its term, 0 if the index is 0
 */
public record LogId(long index, long term) {
  /** A log that holds everything from entry 1 on. */
  public static final LogId ORIGIN = new LogId(0, 0);

  /**
   * Checks that such an entry can exist.
   *
   * @throws IllegalArgumentException if one of the numbers is negative, or only one is 0
   */
  public LogId {
    if (index < 0 || term < 0 || (index == 0) != (term == 0)) {
      throw new IllegalArgumentException("no entry has index " + index + " and term " + term);
    }
  }
}
