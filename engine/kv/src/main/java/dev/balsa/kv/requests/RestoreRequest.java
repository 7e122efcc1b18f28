package dev.balsa.kv.requests;

/**
 * The last command in the log of a member that was restored, recovered, or imported. It drops the
 * alarms, tokens, and member attributes of the former cluster, and resets the time to live of all
 * leases. When the first leader starts its term, the store raises the revision and the auth
 * revision to {@link #revisionAfter} and compacts the history there. The response is a {@link
 * dev.balsa.kv.responses.RevisionResponse}.
 *
 * @param keepsRevision whether to raise only the auth revision, and keep the history
 */
public record RestoreRequest(boolean keepsRevision) implements ControlRequest {
  /** The amount added to a revision that is already ahead of the clock. */
  private static final long REVISION_BUMP = 1_000_000_000;

  private static final long REVISIONS_PER_TERM = 1000;

  /** Creates a request that raises both revisions. */
  public RestoreRequest() {
    this(false);
  }

  /**
   * Returns the first revision of a restored cluster. Its first term is the wall clock in
   * milliseconds, so the result is the clock in microseconds. No earlier cluster has reached that
   * revision unless it averaged a million writes per second.
   *
   * @param revision the last revision in the restored data
   * @param term the term of the first leader
   */
  public static long revisionAfter(long revision, long term) {
    long clock = term * REVISIONS_PER_TERM;
    return clock > revision ? clock : revision + REVISION_BUMP;
  }
}
