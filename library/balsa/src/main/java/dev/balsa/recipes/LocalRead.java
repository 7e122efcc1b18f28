package dev.balsa.recipes;

import org.jspecify.annotations.Nullable;

/**
 * A value from the state of one member, which may be old, and its greatest age.
 *
 * <p>Such a read sends no messages: it is answered at once, also by a member that is cut off from
 * the others. Only a witness refuses, because it has no state.
 *
 * @param value the value, from some earlier state of the cluster
 * @param appliedIndex the log position up to which this member had applied when it was read
 * @param behindEntries how many entries more this member knows to be committed; a member that is
 *     cut off or catching up does not know of all
 * @param ageMillis milliseconds since this member last heard from the leader, 0 on the leader, -1
 *     if it never did
 */
public record LocalRead<T extends @Nullable Object>(
    T value, long appliedIndex, long behindEntries, long ageMillis) {}
