package dev.balsa.node;

import dev.balsa.node.agents.AgentRunner;

/** A runner that runs no agent and only reports wake-ups. */
public record RecordingRunner(Runnable woken) implements AgentRunner {
  @Override
  public void start() {}

  @Override
  public void wake() {
    woken.run();
  }

  @Override
  public boolean isCurrent() {
    return false;
  }

  @Override
  public boolean isAlive() {
    return true;
  }

  @Override
  public String describeLocation() {
    return "in a test";
  }
}
