package dev.balsa.log;

import java.io.IOException;

/**
 * Thrown if stored data has a format version that this release cannot read. The data is not
 * corrupt, so it must not be repaired, replaced, or moved.
 */
public final class UnsupportedFormatException extends IOException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param what a description of the data, such as a file path
   * @param found the format version of the data
   * @param supported the format version that this release writes
   */
  public UnsupportedFormatException(String what, long found, long supported) {
    super(
        ("%s has format %d, but this version reads format %d. It was written by %s "
                + "version of Balsa: use the version that wrote it")
            .formatted(what, found, supported, found < supported ? "an older" : "a newer"));
  }

  /**
   * Creates an exception for an intact but unrecognized record that has no version number.
   *
   * @param reason a description of the record
   */
  public UnsupportedFormatException(String reason) {
    super(reason + ". It was written by another version of Balsa: use the version that wrote it");
  }
}
