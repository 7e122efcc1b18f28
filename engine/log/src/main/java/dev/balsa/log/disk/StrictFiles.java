package dev.balsa.log.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.function.Predicate;

/**
 * Tests for files, following symbolic links. The methods of {@link Files} with the same names
 * return false if they cannot tell, for example because access is denied, so a caller would mistake
 * unreadable data for no data. These methods throw an {@link IOException} instead. Thread-safe.
 */
public final class StrictFiles {
  private StrictFiles() {}

  /** Returns whether a file or directory exists. */
  public static boolean exists(Path path) throws IOException {
    return test(path, attributes -> true);
  }

  /** Returns whether a path exists and is a directory. */
  public static boolean isDirectory(Path path) throws IOException {
    return test(path, BasicFileAttributes::isDirectory);
  }

  /**
   * Returns the absolute form of a path if it exists, or else of its nearest ancestor that does.
   */
  public static Path nearestExisting(Path path) throws IOException {
    Path absolute = path.toAbsolutePath();
    Path parent = absolute.getParent();
    return parent == null || exists(absolute) ? absolute : nearestExisting(parent);
  }

  private static boolean test(Path path, Predicate<BasicFileAttributes> condition)
      throws IOException {
    try {
      return condition.test(Files.readAttributes(path, BasicFileAttributes.class));
    } catch (NoSuchFileException absent) {
      return false;
    }
  }
}
