package dev.balsa.architecture;

import dev.balsa.testing.Sources;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the source files, so that a check of all of them cannot forget one. */
final class Checkout {
  private static final Path ROOT = Sources.root();

  private Checkout() {}

  /** Returns all files, relative to the root, except for the directories that Git ignores. */
  static List<String> files() throws IOException {
    // A source archive has no repository, so Git cannot list them.
    String ignored =
        Stream.concat(Stream.of(".git/"), Files.readAllLines(ROOT.resolve(".gitignore")).stream())
            .filter(line -> line.endsWith("/"))
            .map(line -> line.replace(".", "\\.").replace("*", "[^/]*"))
            .map(line -> line.startsWith("/") ? line : ".*/" + line)
            .collect(Collectors.joining("|"));
    List<String> files = new ArrayList<>();
    collect(ROOT, Pattern.compile(ignored), files);
    return files;
  }

  private static void collect(Path parent, Pattern ignored, List<String> files) throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(parent)) {
      for (Path entry : entries) {
        String name = ROOT.relativize(entry).toString();
        if (ignored.matcher("/" + name + "/").matches()) {
          continue;
        }
        if (Files.isDirectory(entry)) {
          collect(entry, ignored, files);
        } else if (Files.isRegularFile(entry)) {
          files.add(name);
        }
      }
    }
  }
}
