package dev.balsa.lab.grading;

import java.nio.file.Path;

/**
 * An unchecked student upload within a download.
 *
 * @param path its path in the download, with forward slashes; untrusted
 * @param modifiedMillis its modification time in the download
 */
record Upload(String path, long modifiedMillis, Source source) {
  /** The location of the content. */
  sealed interface Source {}

  /** A ZIP file. */
  record Archive(Path file) implements Source {}

  /** An unpacked archive. */
  record Directory(Path directory) implements Source {}

  /** A ZIP file inside the download's ZIP file. */
  record NestedArchive(Path download, String entry) implements Source {}

  /** An unpacked archive inside the download's ZIP file; the path is "" or ends with a slash. */
  record NestedDirectory(Path download, String directory) implements Source {}

  /** An upload that cannot be graded. */
  record Unusable(String reason) implements Source {}

  String fileName() {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  Uploader uploader() {
    return Uploader.in(path);
  }
}
