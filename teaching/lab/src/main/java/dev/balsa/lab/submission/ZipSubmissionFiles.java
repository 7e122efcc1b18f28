package dev.balsa.lab.submission;

import dev.balsa.lab.transcript.InconsistencyException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * The submitted files in one directory of an untrusted archive; other entries are ignored. Nothing
 * is unpacked to disk, and reads fail at a limit, whatever sizes the archive declares.
 */
final class ZipSubmissionFiles implements SubmissionFiles {
  private final ZipFile zip;
  private final Map<String, ZipEntry> files = new TreeMap<>();
  private final long bytesMax;
  private long bytesLeft;

  /**
   * Lists the files. The caller closes the archive.
   *
   * @param directory "" or a path that ends with a slash
   * @param bytesMax the maximum total number of bytes to read
   * @throws InconsistencyException if a file occurs twice
   */
  ZipSubmissionFiles(ZipFile zip, String directory, long bytesMax) throws InconsistencyException {
    this.zip = zip;
    this.bytesMax = bytesMax;
    this.bytesLeft = bytesMax;
    for (ZipEntry entry : Collections.list(zip.entries())) {
      String path = ArchiveFiles.path(entry);
      String name = path.startsWith(directory) ? path.substring(directory.length()) : "";
      if (ArchiveFiles.belongs(name) && files.put(name, entry) != null) {
        throw new InconsistencyException(name, 0, "the archive contains this file twice");
      }
    }
  }

  @Override
  public Set<String> files() {
    return files.keySet();
  }

  @Override
  public InputStream open(String file) throws IOException {
    InputStream in = zip.getInputStream(Objects.requireNonNull(files.get(file), file));
    return new FilterInputStream(in) {
      @Override
      public int read() throws IOException {
        int each = super.read();
        count(each < 0 ? 0 : 1);
        return each;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = super.read(bytes, offset, length);
        count(Math.max(count, 0));
        return count;
      }
    };
  }

  private void count(int bytes) throws IOException {
    bytesLeft -= bytes;
    if (bytesLeft < 0) {
      throw new IOException("the archive expands to more than " + (bytesMax >> 20) + " MiB");
    }
  }
}
