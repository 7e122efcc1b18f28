package dev.balsa.log.statefiles;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The files of one snapshot. Neither the list nor the files change. Thread-safe.
 *
 * <p>A file remains readable for a short time after a newer list has replaced it. A reader that
 * needs it for longer must {@linkplain #pin pin} the list.
 */
public interface StateFiles {
  /** Returns the names that were passed to {@link NewFiles#create}, in ascending order. */
  List<String> names();

  /** Returns the size of a listed file in bytes, without I/O. */
  long sizeBytes(String name);

  /**
   * Fills the buffer from a position in a listed file. Blocks, and is not affected by interrupts.
   * The bytes are not verified: a caller needs checksums, and reports a mismatch with {@link
   * #corrupt}.
   *
   * @throws DeletedFileException if the file was replaced and has been deleted
   * @throws CorruptFileException if the file is missing, too short or unreadable
   */
  void read(String name, long position, ByteBuffer into);

  /**
   * Reports that a file has wrong contents, so that the member repairs it.
   *
   * @return the exception for the caller to throw
   */
  CorruptFileException corrupt(String name, String problem);

  /**
   * Returns whether a file has been reported as corrupt or has failed a read, and has not passed a
   * verification since. A job that reads all of such a file is likely to fail.
   */
  boolean isReported(String name);

  /**
   * Prevents the deletion of the listed files until the pin is closed.
   *
   * @throws DeletedFileException if one of them has been deleted
   */
  Pin pin();

  /** A hold on the files of a list. */
  interface Pin extends AutoCloseable {
    /** Releases the files. Idempotent and thread-safe. */
    @Override
    void close();
  }
}
