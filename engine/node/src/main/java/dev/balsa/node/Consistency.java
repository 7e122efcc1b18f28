package dev.balsa.node;

import dev.balsa.core.Check;

/** How fresh the answer of a read must be. */
public sealed interface Consistency {
  /**
   * The answer reflects every write that was answered before the read began. A majority confirms
   * that (dissertation §6.4, "ReadIndex"). The standard.
   */
  Consistency LINEARIZABLE = new Linearizable();

  /**
   * As {@link #LINEARIZABLE}, but without asking a majority while the leader holds a lease
   * (dissertation §6.4.1). It relies on the clocks of all members running as evenly as {@link
   * dev.balsa.core.Settings#leaseDriftPermille()} says; if that is 0, the standard, the read is
   * refused.
   */
  Consistency LEASE = new Lease();

  /**
   * The answer reflects what this member has applied: some committed past state. No other member is
   * asked.
   */
  Consistency LOCAL = new Local();

  /**
   * The answer reflects every write that was answered up to {@code maxStalenessMillis} before it is
   * given. This member answers alone if it has learned the commit index recently enough. Otherwise
   * the read is {@link #LINEARIZABLE}, and fails if no leader can be reached; {@link #LOCAL} then
   * gives an older answer.
   *
   * @param maxStalenessMillis 1 to 3,600,000
   * @throws IllegalArgumentException if it is not in this range
   */
  static Consistency bounded(long maxStalenessMillis) {
    return new Bounded(maxStalenessMillis);
  }

  /** {@link #LINEARIZABLE}. */
  record Linearizable() implements Consistency {}

  /** {@link #LEASE}. */
  record Lease() implements Consistency {}

  /** {@link #LOCAL}. */
  record Local() implements Consistency {}

  /** {@link #bounded}. */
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
