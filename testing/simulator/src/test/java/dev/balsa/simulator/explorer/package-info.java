/**
 * A bounded exhaustive search over the real {@link dev.balsa.core.Raft} class; see {@code
 * docs/internals/explorer.md}.
 *
 * <p>A {@code Server} is one core with a disk and a clock. {@code ServerStates} runs it once for
 * each pair of state and input. A {@code Cluster} connects such states by a network. The {@code
 * Explorer} applies every sequence of {@code Disturbance}s that a {@code Model} allows, while
 * {@code Server}, {@code SafetyCheck} and {@code ProgressCheck} look for a {@code Violation}.
 */
@NullMarked
package dev.balsa.simulator.explorer;

import org.jspecify.annotations.NullMarked;
