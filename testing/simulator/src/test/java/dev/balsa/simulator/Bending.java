package dev.balsa.simulator;

/** Scenario steps that make a state machine diverge. */
public final class Bending {
  private Bending() {}

  /** Makes a member diverge on the next command. */
  public static void bend(Scenario scenario, long member) {
    scenario.world().corruption().bendAtOnce(scenario.world().machine(member));
  }
}
