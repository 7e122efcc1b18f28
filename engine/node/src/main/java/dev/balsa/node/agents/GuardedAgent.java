package dev.balsa.node.agents;

/**
 * Runs an agent while its node is running. An exception from the agent stops the node and all its
 * agents.
 */
public final class GuardedAgent implements Agent {
  private final Agent agent;
  private final Lifecycle lifecycle;
  private final Runnable onClosed;
  private boolean closed;

  /**
   * Wraps an agent.
   *
   * @param onClosed called on the closing thread once the agent is closed
   */
  public GuardedAgent(Agent agent, Lifecycle lifecycle, Runnable onClosed) {
    this.agent = agent;
    this.lifecycle = lifecycle;
    this.onClosed = onClosed;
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
  public boolean hasWork() {
    return agent.hasWork() && lifecycle.isRunning();
  }

  @Override
  public long deadlineNanos() {
    return agent.deadlineNanos();
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      try {
        agent.close();
      } finally {
        onClosed.run();
      }
    }
  }
}
