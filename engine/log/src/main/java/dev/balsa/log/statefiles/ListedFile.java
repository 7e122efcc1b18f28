package dev.balsa.log.statefiles;

import java.util.regex.Pattern;

/**
 * An entry of a {@link FileList}.
 *
 * @param name the name that was passed to {@link NewFiles#create}
 * @param sizeBytes the size of the file
 * @param checksum the CRC32C of the entire file
 */
public record ListedFile(String name, long sizeBytes, int checksum) {
  /** The maximum length of a name. */
  public static final int NAME_LENGTH_MAX = 100;

  private static final String SUFFIX = ".state";
  private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1," + NAME_LENGTH_MAX + "}");

  /**
   * Validates the entry.
   *
   * @throws IllegalArgumentException if the name is invalid or the size is negative
   */
  public ListedFile {
    checkName(name);
    if (sizeBytes < 0) {
      throw new IllegalArgumentException("the size of " + name + " is negative: " + sizeBytes);
    }
  }

  static void checkName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "the name of a state file must consist of 1 to "
              + NAME_LENGTH_MAX
              + " lowercase ASCII letters, digits and hyphens");
    }
  }

  /** Returns the file's name in the data directory. */
  public String fileName() {
    return fileName(name);
  }

  /** Returns the name in the data directory of the state file with the given name. */
  public static String fileName(String name) {
    return name + SUFFIX;
  }

  /** Returns whether a name in the data directory is that of a state file. */
  public static boolean isStateFile(String fileName) {
    return fileName.endsWith(SUFFIX)
        && NAME.matcher(fileName).region(0, fileName.length() - SUFFIX.length()).matches();
  }
}
