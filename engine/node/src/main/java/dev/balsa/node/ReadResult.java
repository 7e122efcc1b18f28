package dev.balsa.node;

import org.jspecify.annotations.Nullable;

/**
 * The answer of a read, and how stale it may be.
 *
 * @param value the result of the query
 * @param staleMillis the value reflects every write that was answered until this long before the
 *     read, by this member's clock; 0 if the read was linearizable, {@link #UNKNOWN} if this member
 *     does not know
 */
public record ReadResult<T extends @Nullable Object>(T value, long staleMillis) {
  /** This member has not confirmed since its start how fresh its state is. */
  public static final long UNKNOWN = -1;
}
