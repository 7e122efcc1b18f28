package dev.balsa.log.directory;

import java.util.stream.Stream;

/**
 * Records that a peer detected data loss in this data directory. Votes or entries may be missing,
 * so the member must never use the directory in its cluster again. It can still start a new
 * cluster.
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
      return Stream.of(values())
          .filter(cause -> cause.number == number)
          .findFirst()
          .orElse(CLONED_DIRECTORY);
    }
  }

  /** Returns who fenced the directory and why, such as "fenced by member 1: it is a ...". */
  public String reason() {
    return "fenced by member " + by + ": " + cause.text;
  }

  /** Returns the reason and the remedies, to be appended to the name of the data directory. */
  public String text() {
    return "was permanently "
        + reason()
        + ", so votes or entries may be lost. If the cluster has a majority without this "
        + "directory, rejoin as a new member with --rejoin (rejoin() in the library), unless "
        + "another process runs as this member, which can continue. If not, as when all disks "
        + "were restored from copies, stop all members and create a new cluster from one "
        + "directory, which may be this one: see 'balsa recover --help' and "
        + "--force-new-cluster.";
  }
}
