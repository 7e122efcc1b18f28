package dev.balsa.kv;

import dev.balsa.core.Check;
import java.time.Duration;

/**
 * The policy for automatic history compaction by the leader. A revision is retained if either limit
 * covers it. Independently, writes keep the history within {@link StoreLimits#historyBytesMax()}.
 *
 * @param everyMillis the interval between compactions, up to 100 years; 0 disables them
 * @param keptMillis every revision that was current within this period is retained; 0 to 100 years
 * @param keptRevisions the number of revisions retained before the current one; not negative
 * @param atQuota whether the leader compacts to the limits of {@link #DEFAULT} when history fills
 *     the quota
 */
public record AutoCompaction(
    long everyMillis, long keptMillis, long keptRevisions, boolean atQuota) {
  private static final long MINUTE = 60_000;
  private static final long CENTURY = 36_525 * 24 * 60 * MINUTE;

  /**
   * The default policy, for applications that never compact: retains 5 minutes of history and at
   * least 10,000 revisions.
   */
  public static final AutoCompaction DEFAULT =
      new AutoCompaction(
          /* everyMillis= */ MINUTE,
          /* keptMillis= */ 5 * MINUTE,
          /* keptRevisions= */ 10_000,
          /* atQuota= */ true);

  /** Leaves compaction to clients, as etcd does by default, until history fills the quota. */
  public static final AutoCompaction OFF =
      new AutoCompaction(
          /* everyMillis= */ 0, /* keptMillis= */ 0, /* keptRevisions= */ 0, /* atQuota= */ true);

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a setting is out of range
   */
  public AutoCompaction {
    Check.range("everyMillis", everyMillis, 0, CENTURY);
    Check.range("keptMillis", keptMillis, 0, CENTURY);
    Check.range("keptRevisions", keptRevisions, 0, Long.MAX_VALUE);
  }

  /**
   * Returns the equivalent of etcd's {@code periodic} mode, which compacts once per retention
   * period and at least hourly. Zero yields {@link #OFF}.
   */
  public static AutoCompaction periodic(Duration kept) {
    return new AutoCompaction(Math.min(kept.toMillis(), 60 * MINUTE), kept.toMillis(), 0, true);
  }

  /**
   * Returns the equivalent of etcd's {@code revision} mode, which compacts every 5 minutes. Zero
   * yields {@link #OFF}.
   */
  public static AutoCompaction revisions(long kept) {
    return kept == 0 ? OFF : new AutoCompaction(5 * MINUTE, 0, kept, true);
  }

  /**
   * Returns a copy that does not compact at the quota. A store that is full of history then rejects
   * writes until the next scheduled or requested compaction.
   */
  public AutoCompaction keepingHistoryAtQuota() {
    return new AutoCompaction(everyMillis, keptMillis, keptRevisions, false);
  }
}
