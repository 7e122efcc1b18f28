package dev.balsa.core;

/**
 * The levels of a cluster. A level names a set of formats and the behavior of commands. A build
 * reads all levels up to its highest one and writes the level of its cluster, so builds can be
 * mixed until the level is raised.
 *
 * <p>The level is part of the {@link Configuration}. Unlike the members, it is in force only once
 * its entry is committed. It never decreases.
 */
public final class ClusterLevel {
  /** The level of release 1.0, and of every cluster at bootstrap. */
  public static final int FIRST = 1;

  /** The highest level of this release. */
  public static final int LATEST = 1;

  /**
   * The level that tests raise a cluster to. It is the greatest possible level, so no release can
   * mistake its data for that of a real one.
   */
  public static final int TEST = 127;

  private ClusterLevel() {}

  /** Returns whether the number is a level of any release, including a future one. */
  public static boolean isValid(int level) {
    return level >= FIRST && level <= TEST;
  }

  /** Returns whether this release has the formats of a level, which include the test level's. */
  public static boolean isKnown(int level) {
    return (level >= FIRST && level <= LATEST) || level == TEST;
  }

  /**
   * Returns the level if it {@linkplain #isValid is valid}.
   *
   * @throws IllegalArgumentException if it is not
   */
  public static int check(int level) {
    Check.range("the cluster level", level, FIRST, TEST);
    return level;
  }
}
