package dev.balsa.log.directory;

/**
 * Records that a peer detected data loss in this data directory. Votes or entries may be missing,
 * so the member must never use the directory again.
 *
 * @param by the ID of the peer
 */
public record FencedDirectory(Cause cause, long by) {
  /** The kind of data loss. The numbers are part of the file format. */
  public enum Cause {
    /** A new directory uses an existing member ID. */
    DIRECTORY_CHANGED(1, "this member ID was previously used with another data directory"),
    /** The directory is a stale copy. */
    OLD_COPY(2, "it is a stale copy of a directory that has been started since"),
    /** The directory is a clone of one that is in use elsewhere. */
    CLONED_DIRECTORY(3, "it is a clone of a directory that has been used elsewhere"),
    /** The log is missing entries that the member had acknowledged. */
    ENTRIES_LOST(4, "it is missing entries that the member had acknowledged");

    private final int number;
    private final String text;

    Cause(int number, String text) {
      this.number = number;
      this.text = text;
    }

    int number() {
      return number;
    }

    static Cause of(long number) {
      for (Cause cause : values()) {
        if (cause.number == number) {
          return cause;
        }
      }
      return CLONED_DIRECTORY;
    }
  }

  /** Returns a description for operators, to be appended to the name of the data directory. */
  public String text() {
    return "was permanently fenced by member "
        + by
        + ": "
        + cause.text
        + ", so votes or entries may be lost. Move it aside and rejoin as a new member; "
        + "another process that runs as this member can continue.";
  }
}
