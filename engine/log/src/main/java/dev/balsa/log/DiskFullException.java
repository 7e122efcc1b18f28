package dev.balsa.log;

import java.io.IOException;

/**
 * There is no room for a write: the disk is full, or a quota or the limit of the file size is
 * reached. No durable data was lost.
 */
public final class DiskFullException extends IOException {
  private static final long serialVersionUID = 1;

  /** Creates one with a message that says which write failed and what to do. */
  public DiskFullException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Creates one with a message that says which write failed and what to do. */
  public DiskFullException(String message) {
    super(message);
  }
}
