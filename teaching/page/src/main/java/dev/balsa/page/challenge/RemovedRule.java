package dev.balsa.page.challenge;

import org.jspecify.annotations.Nullable;

/**
 * The switch that the weakened core reads. It is global, so a class loader can run only one move at
 * a time. Outside a move no rule is removed.
 */
public final class RemovedRule {
  static @Nullable Challenge current;

  private RemovedRule() {}

  /** Returns whether the rule of the given challenge is removed. */
  public static boolean is(Challenge challenge) {
    return current == challenge;
  }
}
