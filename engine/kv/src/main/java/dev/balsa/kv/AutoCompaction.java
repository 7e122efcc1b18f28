package dev.balsa.kv;

import dev.balsa.core.Check;
import java.time.Duration;

/**
 * When the leader compacts the history unasked. A revision stays if either bound keeps it.
 * Independently of this, writes keep the history within {@link StoreLimits#historyBytesMax()}.
 *
 * @param everyMillis the time between two compactions; 0 for none, to 100 years
 * @param keptMillis every revision that was current within this time stays; 0 to 100 years
 * @param keptRevisions this many revisions before the current one stay; not negative
 * @param atQuota whether the leader compacts to the bounds of {@link #STANDARD} when history fills
 *     the quota
 */
public record AutoCompaction(
    long everyMillis, long keptMillis, long keptRevisions, boolean atQuota) {
  private static final long MINUTE = 60_000;
  private static final long CENTURY = 36_525 * 24 * 60 * MINUTE;

  /** For programs that never compact: keeps 5 minutes, and 10,000 revisions at least. */
  public static final AutoCompaction STANDARD =
      new AutoCompaction(MINUTE, 5 * MINUTE, 10_000, true);

  /** Leaves compaction to clients, as etcd does by default, until history fills the quota. */
  public static final AutoCompaction OFF = new AutoCompaction(0, 0, 0, true);

  /**
   * Checks every bound.
   *
   * @throws IllegalArgumentException naming the setting, its value and its range
   */
  public AutoCompaction {
    Check.range("everyMillis", everyMillis, 0, CENTURY);
    Check.range("keptMillis", keptMillis, 0, CENTURY);
    Check.range("keptRevisions", keptRevisions, 0, Long.MAX_VALUE);
  }

  /**
   * Etcd's mode {@code periodic}: compacts once in this time, and at least hourly. Zero is {@link
   * #OFF}.
   */
  public static AutoCompaction periodic(Duration kept) {
    return new AutoCompaction(Math.min(kept.toMillis(), 60 * MINUTE), kept.toMillis(), 0, true);
  }

  /** Etcd's mode {@code revision}: compacts every 5 minutes. Zero is {@link #OFF}. */
  public static AutoCompaction revisions(long kept) {
    return kept == 0 ? OFF : new AutoCompaction(5 * MINUTE, 0, kept, true);
  }

  /**
   * The same, but a store that is full of history refuses writes until a compaction is due or asked
   * for.
   */
  public AutoCompaction keepingHistoryAtQuota() {
    return new AutoCompaction(everyMillis, keptMillis, keptRevisions, false);
  }
}
