/**
 * A whole cluster in one thread: the shipped core, driver, log and key-value store over a simulated
 * disk, network and clock, all drawn from one seed.
 *
 * <p>{@link dev.balsa.simulator.Run} is one such run, {@link dev.balsa.simulator.plan.Plan} holds
 * the decisions of its seed, {@link dev.balsa.simulator.Simulation} runs many. {@code invariants}
 * has the properties that must hold, {@code history} the operations of clients.
 */
@NullMarked
package dev.balsa.simulator;

import org.jspecify.annotations.NullMarked;
