package dev.balsa.groups;

import dev.balsa.node.NanoClock;
import dev.balsa.node.turns.Agent;
import dev.balsa.node.turns.AgentRunner;
import dev.balsa.node.turns.Lifecycle;

/** Gives tests in other packages access to {@link SharedThread}. */
public final class SharedThreads {
  private SharedThreads() {}

  /** Returns a runner on a new thread, which exits when the agent is closed. */
  public static AgentRunner runner(Agent agent, Lifecycle lifecycle, NanoClock clock) {
    SharedThread thread = new SharedThread("shared", clock, 1);
    AgentRunner runner = thread.runner(agent, lifecycle);
    thread.close();
    thread.start();
    return runner;
  }
}
