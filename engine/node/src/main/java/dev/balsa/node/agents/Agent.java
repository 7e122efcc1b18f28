package dev.balsa.node.agents;

/**
 * A component of a node that works in turns, driven by an {@link AgentRunner}.
 *
 * <p>An agent has no thread, reads only the clock that it was given, never blocks, and receives its
 * work through a {@link Mailbox}. Only one thread runs it at a time.
 */
public interface Agent extends AutoCloseable {
  /**
   * Performs the work that is currently available.
   *
   * @return the amount of work done, or 0 if an immediate further turn would do nothing
   */
  int doWork();

  /** Returns whether work is available before the deadline. */
  boolean hasWork();

  /**
   * Returns the latest time for the next turn if no message arrives, by the node's {@link
   * dev.balsa.node.NanoClock}.
   */
  long deadlineNanos();

  /**
   * Closes the agent, which rejects new messages and completes all its pending requests. Called
   * once, on the thread that ran the agent.
   */
  @Override
  void close();
}
