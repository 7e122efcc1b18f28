/**
 * A whole cluster in one thread: the production core, driver, log and key-value store on a
 * simulated disk, network and clock, all derived from one seed.
 *
 * <p>{@link dev.balsa.simulator.Run} is a single run, {@link dev.balsa.simulator.plan.Plan} holds
 * its parameters, and {@link dev.balsa.simulator.Simulation} runs many seeds. The {@code
 * invariants} package contains the checked properties, and {@code history} the linearizability
 * checker.
 */
@NullMarked
package dev.balsa.simulator;

import org.jspecify.annotations.NullMarked;
