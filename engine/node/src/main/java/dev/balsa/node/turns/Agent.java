package dev.balsa.node.turns;

import dev.balsa.node.NanoClock;

/**
 * A part of a node that works in turns; an {@link AgentRunner} turns it.
 *
 * <p>An agent has no thread, reads no clock but the one it was given, never waits, and gets its
 * work through a {@link Mailbox}. One thread turns it at a time.
 */
public interface Agent extends AutoCloseable {
  /**
   * Does the work that there is now, and returns.
   *
   * @return how much was done; 0 if another turn right now would do nothing
   */
  int doWork();

  /** Whether there is work now, so that the next turn need not wait for the deadline. */
  boolean hasMail();

  /** When to turn at the latest if no mail comes, by the node's {@link NanoClock}. */
  long deadlineNanos();

  /**
   * As {@link #deadlineNanos}, but later if a turn at that time would find no work. Threads that
   * turn many agents use this, so that an idle agent costs them nothing.
   */
  default long idleDeadlineNanos() {
    return deadlineNanos();
  }

  /**
   * Ends the agent: refuses new mail, and answers all requests that wait here. Called once, by the
   * thread that turned the agent.
   */
  @Override
  void close();
}
