package dev.balsa.log;

import java.io.IOException;

/**
 * Thrown if a write fails because the disk is full or a quota or file size limit is reached. No
 * durable data was lost.
 */
public final class DiskFullException extends IOException {
  private static final long serialVersionUID = 1;

  /** Creates an exception with the given detail message and cause. */
  public DiskFullException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Creates an exception with the given detail message. */
  public DiskFullException(String message) {
    super(message);
  }
}
