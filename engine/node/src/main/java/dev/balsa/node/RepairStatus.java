package dev.balsa.node;

/**
 * A problem with a member's state files, and what the member does about it.
 *
 * @param phase what the member waits for
 * @param problem a clause that names a file and its error
 * @param isStalled whether the member applies no entries meanwhile
 */
public record RepairStatus(Phase phase, String problem, boolean isStalled) {
  /** The phases of a repair. */
  public enum Phase {
    /** A read has failed, but nothing shows that the file is damaged. */
    RETRYING("is trying to read it again"),
    /** The member rewrites a file with parts from other members. */
    REBUILDING("is fetching the damaged parts from the other members"),
    /** The member needs a snapshot, and another member can send one. */
    FETCHING_SNAPSHOT("is fetching a snapshot from another member"),
    /** No reachable member can provide the data, or it does not fit. */
    WAITING_FOR_COPY(
        "is waiting for a member that has an intact copy, or for disk space to transfer it. If there is"
            + " no copy, restore a backup or salvage the data; see docs/server/backup.md"),
    /** The cluster has no other member. */
    NO_OTHER_MEMBER(
        "has no other member with a copy. Restore a backup or salvage the data; see docs/server/backup.md");

    private final String action;

    Phase(String action) {
      this.action = action;
    }
  }

  /** Returns whether a file is known to be damaged, rather than only to have failed a read. */
  public boolean isDamaged() {
    return phase != Phase.RETRYING;
  }

  /** Returns a description for operators, in sentences. */
  public String text() {
    return Character.toUpperCase(problem.charAt(0))
        + problem.substring(1)
        + ". The member "
        + phase.action
        + (isStalled
            ? ". Meanwhile it applies no entries."
            : ". Meanwhile it serves the data that it can read.");
  }
}
