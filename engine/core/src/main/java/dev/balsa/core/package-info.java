/**
 * Raft as a deterministic function of time and events, with no I/O, threads or clock, and no
 * randomness other than a seed.
 *
 * <p>Each box in Figure 2 of the Raft paper corresponds to one file in this package. {@link
 * dev.balsa.core.Raft} consumes {@linkplain dev.balsa.core.Event events} and returns {@linkplain
 * dev.balsa.core.Effect effects}, which its driver executes.
 */
@NullMarked
package dev.balsa.core;

import org.jspecify.annotations.NullMarked;
