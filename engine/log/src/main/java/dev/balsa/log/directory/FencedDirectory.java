package dev.balsa.log.directory;

/**
 * A peer has recognised that this data directory has lost data: the member may have forgotten votes
 * or entries, and must never run on it again.
 *
 * @param by the peer
 */
public record FencedDirectory(Cause cause, long by) {
  /** The kind of loss. The numbers are part of the file format. */
  public enum Cause {
    /** It is a new directory with an old member id. */
    DIRECTORY_CHANGED(1, "another data directory had this member id before"),
    /** It is an old copy. */
    OLD_COPY(2, "it is an older copy of a directory that has been started since"),
    /** It is a copy of a directory that is also in use elsewhere. */
    SECOND_LIFE(3, "it is a copy of a directory that went on elsewhere"),
    /** Its log lacks entries that the member had acknowledged. */
    ENTRIES_LOST(4, "it lacks entries that the member had acknowledged");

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
      return SECOND_LIFE;
    }
  }

  /** A text for people, the end of a sentence about a data directory. */
  public String text() {
    return "was refused for good by member "
        + by
        + ": "
        + cause.text
        + ", so votes or entries may be missing from it. Set it aside, and add the member as a new"
        + " one; if another process runs as this member, that one may go on.";
  }
}
