package dev.balsa.node.turns;

/**
 * Runs an agent while its node is running. An exception from the agent stops the node and all its
 * agents.
 */
public final class GuardedAgent implements Agent {
  private final Agent agent;
  private final Lifecycle lifecycle;
  private final Runnable ended;
  private boolean closed;

  /**
   * Wraps an agent.
   *
   * @param ended called on the closing thread once the agent is closed
   */
  public GuardedAgent(Agent agent, Lifecycle lifecycle, Runnable ended) {
    this.agent = agent;
    this.lifecycle = lifecycle;
    this.ended = ended;
  }

  @Override
  public int doWork() {
    if (!lifecycle.isRunning()) {
      return 0;
    }
    try {
      return agent.doWork();
    } catch (Throwable thrown) {
      lifecycle.fail(thrown);
      return 0;
    }
  }

  @Override
  public boolean hasMail() {
    return agent.hasMail() && lifecycle.isRunning();
  }

  @Override
  public long deadlineNanos() {
    return agent.deadlineNanos();
  }

  @Override
  public long idleDeadlineNanos() {
    return agent.idleDeadlineNanos();
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      try {
        agent.close();
      } finally {
        ended.run();
      }
    }
  }
}
