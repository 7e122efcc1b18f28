package dev.balsa.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A flat directory of files: the log's only interface to the operating system.
 *
 * <p>The guarantees are as weak as those of real disks. Written bytes survive a power failure after
 * {@link File#sync}; file creations, renames, and deletions survive it after {@link #sync}. Until
 * then, each 512-byte sector and each directory entry may have either its old or its new value. A
 * method that throws may have partially completed.
 *
 * <p>Different files may be used concurrently, and a file may be read by other threads while one
 * thread writes it.
 */
public interface Disk {
  /**
   * Returns the sorted names of all files.
   *
   * @throws IOException if the directory cannot be read
   */
  List<String> list() throws IOException;

  /**
   * Creates an empty file that is readable only by the current user.
   *
   * @throws IOException if the file exists or cannot be created
   * @throws DiskFullException if the disk is full
   */
  File create(String name) throws IOException;

  /**
   * Opens a file read-only.
   *
   * @throws java.nio.file.NoSuchFileException if the file does not exist
   * @throws IOException if the file cannot be opened
   */
  File open(String name) throws IOException;

  /**
   * Opens a file for reading and writing.
   *
   * @throws java.nio.file.NoSuchFileException if the file does not exist
   * @throws IOException if the file cannot be opened
   */
  File openForWriting(String name) throws IOException;

  /**
   * Renames a file atomically, replacing the target if it exists.
   *
   * @throws IOException if an I/O error occurs
   */
  void rename(String from, String to) throws IOException;

  /**
   * Deletes a file.
   *
   * @throws IOException if the file does not exist or cannot be deleted
   */
  void delete(String name) throws IOException;

  /**
   * Makes all file creations, renames, and deletions durable.
   *
   * @throws IOException if the sync fails; a successful retry does not imply durability
   */
  void sync() throws IOException;

  /**
   * Returns an estimate of the free space, which other processes may consume at any time.
   *
   * @return the free space in bytes, or {@link Long#MAX_VALUE} if there is no known limit
   * @throws IOException if the free space cannot be determined
   */
  default long freeBytes() throws IOException {
    return Long.MAX_VALUE;
  }

  /** An open file. */
  interface File extends Closeable {
    /**
     * Returns the size of the file in bytes.
     *
     * @throws IOException if an I/O error occurs
     */
    long sizeBytes() throws IOException;

    /**
     * Reads from the given position until the buffer is full or the end of the file is reached.
     *
     * @return the number of bytes read; 0 at or past the end of the file
     * @throws IOException if an I/O error occurs
     */
    int read(long position, ByteBuffer into) throws IOException;

    /**
     * Writes the buffer's remaining bytes at the given position, extending the file if necessary.
     *
     * @throws IOException if the write is incomplete
     * @throws DiskFullException if the disk is full
     */
    void write(long position, ByteBuffer from) throws IOException;

    /**
     * Makes all writes to this file durable.
     *
     * @throws IOException if the sync fails. A successful retry does not imply durability, because
     *     the operating system reports a failed write only once and then marks the page clean
     */
    void sync() throws IOException;

    /**
     * Closes the file without syncing it. Idempotent.
     *
     * @throws IOException if an I/O error occurs
     */
    @Override
    void close() throws IOException;
  }
}
