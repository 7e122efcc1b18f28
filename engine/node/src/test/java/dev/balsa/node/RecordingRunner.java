package dev.balsa.node;

import dev.balsa.node.turns.AgentRunner;

/** Turns no agent, but tells a test when it is woken. */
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
  public String whereabouts() {
    return "in a test";
  }
}
