package dev.balsa.recipes;

import org.jspecify.annotations.Nullable;

/**
 * The result of a read from this process's memory, which may be arbitrarily stale.
 *
 * <p>A member reads its own store, even without a quorum. A client loads a copy of the data
 * structure on the first read, within the limits of a {@link NearCache}, and then follows its
 * changes. Both see the writes that were acknowledged to the same {@code Balsa} instance; a client
 * may have to contact the cluster for that.
 *
 * @param <T> the type of the value
 * @param value the value
 * @param revision the revision of the store that the value reflects
 */
public record LocalRead<T extends @Nullable Object>(T value, long revision) {}
