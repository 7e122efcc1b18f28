package dev.balsa.log;

import java.io.IOException;

/**
 * Thrown if a snapshot was modified after it became durable. A corrupt snapshot is neither restored
 * nor sent; the data is recovered from the log, an older snapshot, or another member.
 */
public final class CorruptSnapshotException extends IOException {
  private static final long serialVersionUID = 1;

  private final String file;
  private final long offset;
  private final String reason;

  public CorruptSnapshotException(String file, long offset, String reason) {
    super(
        "The snapshot is corrupt: "
            + file
            + " at byte "
            + offset
            + ": "
            + reason
            + ". It will not be used. Take a new snapshot, or let this member receive "
            + "one from the leader.");
    this.file = file;
    this.offset = offset;
    this.reason = reason;
  }

  /** Returns the name of the file in the data directory. */
  public String file() {
    return file;
  }

  /** Returns the byte position at which the corruption starts. */
  public long offset() {
    return offset;
  }

  /** Returns a short description of the corruption. */
  public String why() {
    return reason;
  }
}
