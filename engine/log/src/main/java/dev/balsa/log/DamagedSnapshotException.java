package dev.balsa.log;

import java.io.IOException;

/**
 * A snapshot was changed after it was durable. It is neither restored nor sent; the log, an older
 * snapshot or another member has the same data.
 */
public final class DamagedSnapshotException extends IOException {
  private static final long serialVersionUID = 1;

  private final String file;
  private final long offset;
  private final String why;

  public DamagedSnapshotException(String file, long offset, String why) {
    super(
        "The snapshot is damaged: "
            + file
            + " at byte "
            + offset
            + ": "
            + why
            + ". It is not used. Take another snapshot, or let this member get one from the"
            + " leader.");
    this.file = file;
    this.offset = offset;
    this.why = why;
  }

  /** The name of the file in the data directory. */
  public String file() {
    return file;
  }

  /** The position in the file where the damage begins, in bytes. */
  public long offset() {
    return offset;
  }

  /** The kind of damage, in a few words. */
  public String why() {
    return why;
  }
}
