package dev.balsa.lab.code;

import java.util.List;

/** The parts of the exercise. Each stage adds faults and rules to those of the stage before it. */
public enum Stage {
  /** Three nodes, lost messages and partitions, but no clients. */
  ELECTION("election", 1_000),
  /** Adds commands from clients. */
  REPLICATION("replication", 4_000),
  /** Adds crashes. */
  RESTART("restart", 4_000),
  /** Adds four and five nodes, delayed and duplicated messages, and the rule of Figure 8. */
  HARD_CASES("hard cases", 16_000);

  private final String subject;
  private final int runs;

  Stage(String subject, int runs) {
    this.subject = subject;
    this.runs = runs;
  }

  /**
   * Returns the stage with the given {@link #number}.
   *
   * @throws IndexOutOfBoundsException if there is none
   */
  public static Stage of(int number) {
    return List.of(values()).get(number - 1);
  }

  /** Returns the stage's number, from 1. */
  public int number() {
    return List.of(values()).indexOf(this) + 1;
  }

  /** Returns a heading, such as "Stage 1: election". */
  public String title() {
    return "Stage " + number() + ": " + subject;
  }

  /** Returns the number of random runs that a solution must pass. */
  public int runs() {
    return runs;
  }

  boolean includes(Stage other) {
    return compareTo(other) >= 0;
  }
}
