package dev.balsa.playground;

/** Runs seeds and prints their results, which must be identical on every platform. */
public final class Digests {
  private Digests() {}

  /** Runs a seed to the end of its plan. */
  public static World play(long seed) {
    World world = new World(Plan.of(seed));
    while (!world.isOver()) {
      world.step();
    }
    return world;
  }

  /** Returns a one-line summary of a run, ending with its digest. */
  public static String line(long seed, World world) {
    return "seed "
        + seed
        + " happenings "
        + world.eventCount()
        + " committed "
        + world.committed().size()
        + " digest "
        + world.digest();
  }

  /**
   * Prints a line for each seed.
   *
   * @param arguments the first seed, and the number of seeds
   * @throws IllegalArgumentException if these are not two numbers
   */
  public static void main(String[] arguments) {
    if (arguments.length != 2) {
      throw new IllegalArgumentException("expected the first seed and the number of seeds");
    }
    long first = Long.parseLong(arguments[0]);
    long count = Long.parseLong(arguments[1]);
    for (long i = 0; i < count; i++) {
      System.out.println(line(first + i, play(first + i)));
    }
  }
}
