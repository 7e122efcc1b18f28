package dev.balsa.log;

import java.io.IOException;

/**
 * The log was changed after it was durable: bytes are different or missing. This is rot, not the
 * result of a crash. Acknowledged entries may be lost, so the log is not truncated and not opened
 * (rules D2, D3).
 */
public final class DamagedLogException extends IOException {
  private static final long serialVersionUID = 1;

  private final String file;
  private final long offset;
  private final long index;
  private final String why;

  public DamagedLogException(String file, long offset, long index, String why) {
    super(
        "The log is damaged: "
            + file
            + " at byte "
            + offset
            + ", from entry "
            + index
            + " on: "
            + why
            + ". Acknowledged entries may be lost here, so this member does not go on."
            + " If other members are healthy, set this data directory aside and let the member join"
            + " again as a new one; if this is the only member, restore a backup."
            + " 'balsa log verify' shows what is still whole.");
    this.file = file;
    this.offset = offset;
    this.index = index;
    this.why = why;
  }

  /** The name of the damaged or missing file in the data directory. */
  public String file() {
    return file;
  }

  /** The position in the file where the damage begins, in bytes; 0 if the whole file is missing. */
  public long offset() {
    return offset;
  }

  /** The first entry that may be lost. */
  public long index() {
    return index;
  }

  /** The kind of damage, in a few words. */
  public String why() {
    return why;
  }
}
