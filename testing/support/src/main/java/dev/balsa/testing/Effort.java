package dev.balsa.testing;

/**
 * Scales randomized and exhaustive tests. The system property {@code balsa.effort} selects the
 * level: {@code quick} (the default), {@code ci} (the default of the other tiers) or {@code long}
 * (for the classes of a {@link CampaignPart}). The lint tier fails if a test states a value for
 * {@code ci} or {@code long} that nothing selects.
 */
public final class Effort {
  private Effort() {}

  /**
   * Returns the argument that corresponds to the selected level.
   *
   * @throws IllegalArgumentException if {@code balsa.effort} has an unknown value
   */
  public static <T> T choose(T quick, T ci, T longRun) {
    String level = System.getProperty("balsa.effort", "quick");
    return switch (level) {
      case "quick" -> quick;
      case "ci" -> ci;
      case "long" -> longRun;
      default ->
          throw new IllegalArgumentException(
              "-Dbalsa.effort must be quick, ci or long, but is '" + level + "'");
    };
  }
}
