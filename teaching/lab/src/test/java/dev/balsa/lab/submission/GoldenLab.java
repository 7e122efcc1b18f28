package dev.balsa.lab.submission;

import dev.balsa.testing.Sources;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipFile;

/** The directories that released builds have stored. */
public final class GoldenLab {
  private GoldenLab() {}

  /** Unpacks a golden ZIP file, and returns the directory. */
  public static Path unpack(String name, Path directory) throws IOException {
    Path golden = Sources.root().resolve("testing/integration/golden/lab").resolve(name);
    try (ZipFile zip = new ZipFile(golden.toFile())) {
      for (StoredFile file : StoredFile.in(zip, "")) {
        Files.createDirectories(directory.resolve(file.directory()));
        try (InputStream content = file.content().get()) {
          Files.copy(content, directory.resolve(file.path()));
        }
      }
    }
    return directory;
  }
}
