package dev.balsa.lab.submission;

import dev.balsa.core.Bytes;
import dev.balsa.lab.transcript.InconsistencyException;
import java.io.IOException;
import java.io.InputStream;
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

  /** Like {@link #text(String, int)}, with a limit of {@link #TEXT_BYTES_MAX}. */
  default String text(String file) throws IOException, InconsistencyException {
    return text(file, TEXT_BYTES_MAX);
  }

  /** Like {@link #bytes}, but returns the text, without a byte order mark. */
  default String text(String file, int bytesMax) throws IOException, InconsistencyException {
    return decode(bytes(file, bytesMax));
  }

  /** Decodes UTF-8, and drops a byte order mark. */
  static String decode(Bytes content) {
    String text = content.utf8();
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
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
