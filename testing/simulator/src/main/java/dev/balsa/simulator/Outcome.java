package dev.balsa.simulator;

import dev.balsa.simulator.invariants.InvariantViolation;
import dev.balsa.simulator.marks.MarkCounts;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run.
 *
 * @param seed the seed
 * @param broken the violated invariant, or null
 * @param digest a hash of all events of the run
 * @param events the number of events
 * @param simulatedNanos the simulated time
 * @param operations the number of completed client operations
 * @param marks the counts of rare events
 */
public record Outcome(
    long seed,
    @Nullable InvariantViolation broken,
    long digest,
    long events,
    long simulatedNanos,
    long operations,
    MarkCounts marks) {
  boolean failed() {
    return broken != null;
  }
}
