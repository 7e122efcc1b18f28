package dev.balsa.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A flat directory of files: everything that the log needs from an operating system.
 *
 * <p>The promises are weak, as those of real disks. Bytes written to a file survive a power loss
 * after {@link File#sync}; created, renamed and deleted names survive it after {@link #sync}.
 * Before that, each 512-byte sector of a write may be old or new, and so may each name. A method
 * that has thrown may have done a part of its work.
 *
 * <p>Several threads may use different files at once. While one thread writes a file, others may
 * read it.
 */
public interface Disk {
  /**
   * The names of all files, sorted.
   *
   * @throws IOException if the directory cannot be read
   */
  List<String> list() throws IOException;

  /**
   * Creates an empty file that only this user can read.
   *
   * @throws IOException if the name exists or the file cannot be created
   * @throws DiskFullException if there is no room for it
   */
  File create(String name) throws IOException;

  /**
   * Opens a file for reading; writing to it fails.
   *
   * @throws java.nio.file.NoSuchFileException if there is none of this name
   * @throws IOException if it cannot be opened
   */
  File open(String name) throws IOException;

  /**
   * Opens a file for reading and writing.
   *
   * @throws java.nio.file.NoSuchFileException if there is none of this name
   * @throws IOException if it cannot be opened
   */
  File openForWriting(String name) throws IOException;

  /**
   * Renames a file atomically, and replaces a file that had the new name.
   *
   * @throws IOException if that is not possible
   */
  void rename(String from, String to) throws IOException;

  /**
   * Deletes a file.
   *
   * @throws IOException if there is none or it cannot be deleted
   */
  void delete(String name) throws IOException;

  /**
   * Makes all created, renamed and deleted names durable.
   *
   * @throws IOException if they may not be durable; a second call proves nothing
   */
  void sync() throws IOException;

  /**
   * The free space for further writes; other programs may use some of it meanwhile.
   *
   * @return bytes, or {@link Long#MAX_VALUE} if there is no known limit
   * @throws IOException if it is not known
   */
  default long freeBytes() throws IOException {
    return Long.MAX_VALUE;
  }

  /** An open file. */
  interface File extends Closeable {
    /**
     * The length of the file in bytes.
     *
     * @throws IOException if it is not known
     */
    long sizeBytes() throws IOException;

    /**
     * Reads from a position until the buffer is full or the file ends.
     *
     * @return number of bytes read; 0 at or after the end of the file
     * @throws IOException if the disk fails
     */
    int read(long position, ByteBuffer into) throws IOException;

    /**
     * Writes the rest of a buffer at a position; the file grows if necessary.
     *
     * @throws IOException if not everything was written
     * @throws DiskFullException if there is no room for it
     */
    void write(long position, ByteBuffer from) throws IOException;

    /**
     * Makes all writes to this file durable.
     *
     * @throws IOException if they may not be durable. A second call proves nothing, because an
     *     operating system reports a failed write once and then treats the page as clean
     */
    void sync() throws IOException;

    /**
     * Closes the file without making anything durable. Idempotent.
     *
     * @throws IOException if the operating system reports an error
     */
    @Override
    void close() throws IOException;
  }
}
