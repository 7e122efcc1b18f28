package dev.balsa.core;

import java.util.List;

/**
 * A consensus algorithm as a deterministic state machine: the contract between the algorithm and
 * its driver.
 *
 * <p>Not thread-safe; an instance is owned by one driver. The same constructor arguments and calls
 * always produce the same effects.
 */
public interface ConsensusCore {
  /**
   * Runs one turn: processes all events, then applies the rules of the current role.
   *
   * @param nowNanos the monotonic time in nanoseconds; never less than in the previous call
   * @param events the events in order of arrival; empty for a timer tick
   * @return the effects to execute, in order
   */
  List<Effect> step(long nowNanos, List<Event> events);

  /**
   * Returns the time by which {@link #step} must be called again. It is on the same clock as {@code
   * nowNanos} and later than its last value.
   */
  long deadlineNanos();

  /**
   * Returns the state of this server after the last call to {@link #step}, or its initial state.
   */
  CoreStatus status();
}
