package dev.balsa.node;

import dev.balsa.core.Check;
import dev.balsa.core.ClusterLevel;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/**
 * The build of Balsa that a member runs.
 *
 * @param version Balsa's version, for display only; 1 to {@value #VERSION_BYTES_MAX} printable
 *     ASCII characters
 * @param highestLevel the highest {@linkplain ClusterLevel cluster level} that the build supports
 */
public record Build(String version, int highestLevel) {
  /** The maximum length of a version. */
  public static final int VERSION_BYTES_MAX = 64;

  private static final Build CURRENT =
      new Build(
          readVersion(),
          Boolean.getBoolean("balsa.testLevel") ? ClusterLevel.TEST : ClusterLevel.LATEST);

  /**
   * Validates the components.
   *
   * @throws IllegalArgumentException if the version or the level is invalid
   */
  public Build {
    Check.range("highestLevel", highestLevel, ClusterLevel.FIRST, Integer.MAX_VALUE);
    if (version.isEmpty()
        || version.length() > VERSION_BYTES_MAX
        || version.chars().anyMatch(c -> c < ' ' || c > '~')) {
      throw new IllegalArgumentException(
          "a version must have 1 to " + VERSION_BYTES_MAX + " printable ASCII characters");
    }
  }

  /**
   * Returns the running build. Its highest level is {@link ClusterLevel#LATEST}, or {@link
   * ClusterLevel#TEST} if the JVM was started with {@code -Dbalsa.testLevel=true}.
   */
  public static Build current() {
    return CURRENT;
  }

  /** Returns whether this build can be a member of a cluster at the given level. */
  public boolean supports(int level) {
    return level <= highestLevel;
  }

  private static String readVersion() {
    Properties properties = new Properties();
    try (InputStream in = Build.class.getResourceAsStream("version.properties")) {
      // An application that repackages Balsa may leave out the resource.
      if (in != null) {
        properties.load(in);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read version.properties", e);
    }
    return properties.getProperty("version", "unknown");
  }
}
