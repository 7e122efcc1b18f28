package dev.balsa.log;

import java.io.IOException;

/**
 * Thrown if data has a cluster level or a format version that this build cannot read. The data is
 * not corrupt, so it must not be repaired, replaced, or moved.
 */
public final class UnsupportedFormatException extends IOException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param what a description of the data, such as a file path
   * @param found the format version of the data
   * @param supported the format version that this release writes
   */
  public UnsupportedFormatException(String what, long found, long supported) {
    super(
        ("%s has format %d, but this version reads format %d. It was written by %s "
                + "version of Balsa: use the version that wrote it")
            .formatted(what, found, supported, found < supported ? "an older" : "a newer"));
  }

  /**
   * Creates an exception for an intact but unrecognized record that has no version number.
   *
   * @param reason a description of the record
   */
  public UnsupportedFormatException(String reason) {
    super(reason + ". It was written by another version of Balsa: use the version that wrote it");
  }

  private UnsupportedFormatException(String what, String remedy) {
    super(what + ". " + remedy);
  }

  /**
   * Checks that a build can read data of a cluster level.
   *
   * @param what a description of the data, such as a file path
   * @param highestLevel the highest level that the build supports
   * @throws UnsupportedFormatException if the level is higher
   */
  public static void checkLevel(String what, long level, int highestLevel)
      throws UnsupportedFormatException {
    if (level > highestLevel) {
      throw aboveLevel(
          "%s is at cluster level %d, but this build supports levels up to %d"
              .formatted(what, level, highestLevel));
    }
  }

  /**
   * Returns an exception for a build that is below the level of its cluster.
   *
   * @param problem names both levels; the exception adds the remedy
   */
  public static UnsupportedFormatException aboveLevel(String problem) {
    return new UnsupportedFormatException(
        problem,
        "Run a newer version of Balsa, such as the one that upgraded the cluster. The only way"
            + " back to this version is to restore a backup from before the upgrade");
  }
}
