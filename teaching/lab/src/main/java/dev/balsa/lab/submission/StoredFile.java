package dev.balsa.lab.submission;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.apache.commons.io.function.IOSupplier;

/**
 * A file on disk or in a ZIP file.
 *
 * @param path a relative path with forward slashes; untrusted
 * @param content opens the file, as long as the ZIP file that contains it is open
 */
public record StoredFile(String path, long modifiedMillis, IOSupplier<InputStream> content) {
  /** Returns a file on disk, which cannot be opened if it is a link or a device. */
  public static StoredFile of(String path, Path file) {
    return new StoredFile(
        path,
        file.toFile().lastModified(),
        () -> {
          if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("not a regular file; not opened");
          }
          return Files.newInputStream(file);
        });
  }

  /** Returns the regular files of a directory, without those of its subdirectories. */
  public static List<StoredFile> in(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
          .sorted()
          .map(file -> of(String.valueOf(file.getFileName()), file))
          .toList();
    }
  }

  /** Returns the files of a ZIP file, whose paths get a prefix. PowerShell writes backslashes. */
  public static List<StoredFile> in(ZipFile zip, String prefix) {
    return zip.stream()
        .map(entry ->
            new StoredFile(
                prefix + entry.getName().replace('\\', '/'),
                entry.getTime(),
                () -> zip.getInputStream(entry)))
        .filter(file -> !file.name().isEmpty() && !file.isMetadata())
        .toList();
  }

  /** Returns the last part of the path. */
  public String name() {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /** Returns "" or a path that ends with a slash. */
  public String directory() {
    return path.substring(0, path.lastIndexOf('/') + 1);
  }

  /** Returns whether the name is that of a ZIP file. */
  public boolean isZip() {
    return path.toLowerCase(Locale.ROOT).endsWith(".zip");
  }

  /** Returns whether macOS or Windows added this file. */
  public boolean isMetadata() {
    return ("/" + path).contains("/._")
        || ("/" + path).contains("/__MACOSX/")
        || List.of(".DS_Store", "Thumbs.db", "desktop.ini").contains(name());
  }
}
