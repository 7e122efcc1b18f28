package dev.balsa.log;

import java.io.IOException;

/**
 * Thrown if log data was modified or lost after it became durable. This indicates corruption rather
 * than a crash. Acknowledged entries may be lost, so the log is neither truncated nor opened (rules
 * D2, D3).
 */
public final class CorruptLogException extends IOException {
  private static final long serialVersionUID = 1;

  private final String file;
  private final long offset;
  private final long index;
  private final String reason;

  public CorruptLogException(String file, long offset, long index, String reason) {
    super(
        "The log is corrupt: "
            + file
            + " at byte "
            + offset
            + ", starting at entry "
            + index
            + ": "
            + reason
            + ". Acknowledged entries may be lost, so this member cannot continue. If "
            + "other members are healthy, rejoin as a new member with --rejoin (rejoin() in the "
            + "library); if this is the only member, restore a backup or use 'balsa restore "
            + "--salvage'. Run 'balsa log verify' to see which data is intact.");
    this.file = file;
    this.offset = offset;
    this.index = index;
    this.reason = reason;
  }

  /** Returns the name of the corrupt or missing file in the data directory. */
  public String file() {
    return file;
  }

  /** Returns the byte position at which the corruption starts, or 0 if the file is missing. */
  public long offset() {
    return offset;
  }

  /** Returns the index of the first entry that may be lost. */
  public long index() {
    return index;
  }

  /** Returns a short description of the corruption. */
  public String why() {
    return reason;
  }
}
