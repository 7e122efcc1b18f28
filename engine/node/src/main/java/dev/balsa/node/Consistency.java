package dev.balsa.node;

import dev.balsa.core.Check;

/** The consistency level of a read. */
public sealed interface Consistency {
  /**
   * The result reflects every write that completed before the read began, as confirmed by a
   * majority (dissertation §6.4, "ReadIndex"). This is the default.
   */
  Consistency LINEARIZABLE = new Linearizable();

  /**
   * The result reflects the state that this member has applied, which is committed but may be
   * stale. No other member is contacted.
   */
  Consistency LOCAL = new Local();

  /**
   * Returns a level at which the result reflects every write that completed at least {@code
   * maxStalenessMillis} before the result is returned. The member serves the read locally if its
   * commit index is recent enough. Otherwise the read is {@link #LINEARIZABLE} and fails if no
   * leader is reachable; use {@link #LOCAL} to accept a staler result.
   *
   * @param maxStalenessMillis 1 to 3,600,000
   * @throws IllegalArgumentException if the staleness is out of range
   */
  static Consistency bounded(long maxStalenessMillis) {
    return new Bounded(maxStalenessMillis);
  }

  /** The type of {@link #LINEARIZABLE}. */
  record Linearizable() implements Consistency {}

  /** The type of {@link #LOCAL}. */
  record Local() implements Consistency {}

  /** The type returned by {@link #bounded}. */
  record Bounded(long maxStalenessMillis) implements Consistency {
    private static final long MAX_STALENESS_MILLIS_MAX = 3_600_000;

    /**
     * Checks the range.
     *
     * @throws IllegalArgumentException if the staleness is out of range
     */
    public Bounded {
      Check.range("maxStalenessMillis", maxStalenessMillis, 1, MAX_STALENESS_MILLIS_MAX);
    }
  }
}
