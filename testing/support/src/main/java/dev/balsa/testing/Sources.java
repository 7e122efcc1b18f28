package dev.balsa.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** The source checkout in which the tests run. */
public final class Sources {
  private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");

  private Sources() {}

  /** Returns the absolute path of the checkout's root directory. */
  public static Path root() {
    Path start = Path.of("").toAbsolutePath();
    for (Path directory = start; directory != null; directory = directory.getParent()) {
      if (Files.exists(directory.resolve("mvnw"))) {
        return directory;
      }
    }
    throw new IllegalStateException("no mvnw in " + start + " or above");
  }

  /** Returns the directories of all modules, relative to the root. */
  public static List<String> modules() {
    try {
      String pom = Files.readString(root().resolve("pom.xml"));
      return MODULE.matcher(pom).results().map(module -> module.group(1)).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns a checksum of the main sources of all modules, from 0 to 2^32 - 1. Tests use it as a
   * seed, so that each change gets new inputs and each commit always gets the same ones.
   */
  public static long checksum() {
    return checksum(modules());
  }

  /** Like {@link #checksum()}, for the modules in the given directories. */
  public static long checksum(List<String> modules) {
    CRC32C sum = new CRC32C();
    for (String module : modules) {
      Path directory = root().resolve(module).resolve("src/main");
      if (Files.notExists(directory)) {
        continue;
      }
      try (Stream<Path> walked = Files.walk(directory)) {
        for (Path file : walked.filter(Files::isRegularFile).sorted().toList()) {
          sum.update(directory.relativize(file).toString().getBytes(StandardCharsets.UTF_8));
          sum.update(Files.readAllBytes(file));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return sum.getValue();
  }
}
