package dev.balsa.kv.requests;

import dev.balsa.core.Check;
import java.util.OptionalLong;

/**
 * The last command in the log of a member that was restored, recovered, or imported. It drops the
 * alarms, tokens, and member attributes of the former cluster, and resets the time to live of all
 * leases. It also raises the revision and compacts the history there. The auth revision becomes
 * {@link #revisionAfter} when the first leader starts its term. The response is a {@link
 * dev.balsa.kv.responses.RevisionResponse}.
 *
 * @param revisionBump the amount to add to the revision, at most {@value #REVISION_BUMP_MAX}; 0
 *     keeps the revision and the history. If empty, the revision is raised like the auth revision
 */
public record RestoreRequest(OptionalLong revisionBump) implements ControlRequest {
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
  }

  /** Creates a request that derives the revision from the clock. */
  public RestoreRequest() {
    this(OptionalLong.empty());
  }

  /** Creates a request that adds an exact amount to the revision. */
  public RestoreRequest(long revisionBump) {
    this(OptionalLong.of(revisionBump));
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
    long clock = (term - EPOCH_MILLIS) * REVISIONS_PER_MILLI;
    // Always adding at least the fallback would give two restores of a recent backup one revision.
    return clock > revision ? clock : revision + FALLBACK_BUMP;
  }
}
