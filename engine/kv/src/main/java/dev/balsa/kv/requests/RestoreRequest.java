package dev.balsa.kv.requests;

import dev.balsa.core.Check;
import java.util.OptionalLong;

/**
 * The last command in the log of a member that was restored, recovered, or imported. It drops the
 * alarms, tokens, and member attributes of the former cluster, and resets the time to live of all
 * leases. It also raises the revision and compacts the history there. The auth revision becomes
 * {@link #revisionAfter} when the first leader starts its term. The response is a {@code
 * RevisionResponse}.
 *
 * @param revisionBump the least amount to add to the revision, at most {@value #REVISION_BUMP_MAX}.
 *     The revision is raised like the auth revision if that adds more, or if the amount is empty. 0
 *     keeps the revision and the history
 * @param isExact whether to add no more than the amount; always false if that is empty
 */
public record RestoreRequest(OptionalLong revisionBump, boolean isExact) implements ControlRequest {
  /** The largest explicit bump, which is a tenth of the numbers with up to 14 digits. */
  public static final long REVISION_BUMP_MAX = 10_000_000_000_000L;

  /** The amount added to a revision that is already ahead of the clock. */
  private static final long FALLBACK_BUMP = 1_000_000_000;

  /** The start of 2026, in Unix milliseconds. */
  private static final long EPOCH_MILLIS = 1_767_225_600_000L;

  private static final long REVISIONS_PER_MILLI = 50;

  /**
   * Validates the bump.
   *
   * @throws IllegalArgumentException if it is out of range
   */
  public RestoreRequest {
    Check.range("revisionBump", revisionBump.orElse(0), 0, REVISION_BUMP_MAX);
    isExact = isExact && revisionBump.isPresent();
  }

  /** Creates a request that derives the revision from the clock. */
  public RestoreRequest() {
    this(OptionalLong.empty(), /* isExact= */ false);
  }

  /** Creates a request that adds at least an amount to the revision, or keeps it if that is 0. */
  public RestoreRequest(long revisionBump) {
    this(OptionalLong.of(revisionBump), /* isExact= */ false);
  }

  /** Returns whether the revision and the history stay as they are. */
  public boolean keepsRevision() {
    return revisionBump.equals(OptionalLong.of(0));
  }

  /** Returns the revision that stands for a time in Unix milliseconds; negative before 2026. */
  public static long revisionAt(long millis) {
    return (millis - EPOCH_MILLIS) * REVISIONS_PER_MILLI;
  }

  /** Returns the time in Unix milliseconds that a revision stands for. */
  public static long millisAt(long revision) {
    return EPOCH_MILLIS + revision / REVISIONS_PER_MILLI;
  }

  /**
   * Returns the first revision of a restored cluster: 50,000 for each second since 2026. No earlier
   * cluster has reached that revision unless it averaged more writes than that. The result stays
   * below 10^14 until 2089, which clients such as Lua's need, because they encode only 14 digits.
   *
   * @param revision the last revision in the restored data
   * @param term the term of the first leader, which is the wall clock in Unix milliseconds
   */
  public static long revisionAfter(long revision, long term) {
    long clock = revisionAt(term);
    // Always adding at least the fallback would give two restores of a recent backup one revision.
    return clock > revision ? clock : revision + FALLBACK_BUMP;
  }
}
