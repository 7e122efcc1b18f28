package dev.balsa.lab.submission;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The files of a working directory that are part of a submission. */
final class DirectorySubmissionFiles implements SubmissionFiles {
  private final Path directory;
  private final Map<String, Path> files = new TreeMap<>();

  DirectorySubmissionFiles(Path directory) throws IOException {
    this.directory = directory;
    try (DirectoryStream<Path> all =
        Files.newDirectoryStream(
            directory, path -> Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS))) {
      for (Path each : all) {
        String name = String.valueOf(each.getFileName());
        if (ArchiveFiles.belongs(name)) {
          files.put(name, each);
        }
      }
    }
  }

  /** Adds a file from another directory. */
  void add(Path file) {
    files.put(String.valueOf(file.getFileName()), file);
  }

  @Override
  public Set<String> files() {
    return files.keySet();
  }

  @Override
  public InputStream open(String file) throws IOException {
    return Files.newInputStream(files.getOrDefault(file, directory.resolve(file)));
  }
}
