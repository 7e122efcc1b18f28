package dev.balsa.lab.submission;

import dev.balsa.core.Bytes;
import dev.balsa.lab.transcript.InconsistencyException;
import dev.balsa.server.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Set;

/** The submitted files, in a working directory or an archive. Not thread-safe. */
interface SubmissionFiles {
  /**
   * The maximum size of a file that is read into memory, in bytes. A full transcript is smaller.
   */
  int TEXT_BYTES_MAX = 16 << 20;

  /** Returns the file names, without directories. */
  Set<String> files();

  /** Opens one of the {@link #files}. */
  InputStream open(String file) throws IOException;

  /** Returns the text of a file that a node wrote, of at most {@link #TEXT_BYTES_MAX} bytes. */
  default String text(String file) throws IOException, InconsistencyException {
    return SavedText.of(bytes(file, TEXT_BYTES_MAX).toArray()).text();
  }

  /** Returns remarks on files that nearly have the name of one that counts. */
  default List<String> notes() {
    return List.of();
  }

  /**
   * Returns the content of a file.
   *
   * @throws InconsistencyException if the file is missing or larger than {@code bytesMax}
   */
  default Bytes bytes(String file, int bytesMax) throws IOException, InconsistencyException {
    if (!files().contains(file)) {
      throw new InconsistencyException(file, 0, "this file is missing");
    }
    try (InputStream in = open(file)) {
      byte[] bytes = in.readNBytes(bytesMax + 1);
      if (bytes.length > bytesMax) {
        throw new InconsistencyException(
            file, 0, "this file is larger than " + (bytesMax >> 10) + " KiB");
      }
      return Bytes.wrap(bytes);
    }
  }
}
