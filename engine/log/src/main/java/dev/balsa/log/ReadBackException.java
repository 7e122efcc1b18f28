package dev.balsa.log;

import java.io.IOException;

/**
 * Thrown if a new snapshot cannot be read to verify it. The snapshot does not take effect. Unlike a
 * failed write or sync, this leaves no doubt about other files, so the caller may try again.
 */
public final class ReadBackException extends IOException {
  private static final long serialVersionUID = 1;

  /** Creates an exception for a file in the data directory. */
  public ReadBackException(String file, IOException cause) {
    super("cannot read " + file + " to verify it: " + cause.getMessage(), cause);
  }
}
