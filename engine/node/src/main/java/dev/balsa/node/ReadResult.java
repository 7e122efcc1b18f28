package dev.balsa.node;

import org.jspecify.annotations.Nullable;

/**
 * The result of a read, together with its staleness.
 *
 * @param value the result of the query
 * @param staleMillis the maximum staleness by this member's clock: the value reflects every write
 *     that completed at least this long before the read; 0 for a linearizable read, or {@link
 *     #UNKNOWN}
 */
public record ReadResult<T extends @Nullable Object>(T value, long staleMillis) {
  /** The staleness reported when this member has not confirmed a read since it started. */
  public static final long UNKNOWN = -1;
}
