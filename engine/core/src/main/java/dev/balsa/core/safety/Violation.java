package dev.balsa.core.safety;

/**
 * A violation of a safety property.
 *
 * @param index the log index that it concerns, or 0; for a stale read, the index that was read
 * @param detail a clause that names the nodes, entries and terms involved
 */
public record Violation(Property property, long index, String detail) {
  /** The five properties of Figure 3, the rules that imply them, and the guarantee for reads. */
  public enum Property {
    ELECTION_SAFETY("Election Safety (§5.2)"),
    LEADER_APPEND_ONLY("Leader Append-Only (§5.3)"),
    LOG_MATCHING("Log Matching (§5.3)"),
    LEADER_COMPLETENESS("Leader Completeness (§5.4)"),
    STATE_MACHINE_SAFETY("State Machine Safety (§5.4.3)"),
    LINEARIZABILITY("Linearizability (§8)"),
    MONOTONIC_TERM_AND_VOTE("terms increase and votes are kept (§5.1)"),
    ONE_VOTE_PER_TERM("one vote per term (§5.2)"),
    ACKNOWLEDGED_ENTRIES_KEPT("acknowledged entries are kept (§5.3)"),
    DURABLE_COMMIT("a node commits only entries on its disk (§5.3)"),
    MAJORITY_COMMIT("committed entries are durable on a majority (§5.3)"),
    COMMITTED_SNAPSHOT("snapshots contain only committed entries (§7)");

    private final String title;

    Property(String title) {
      this.title = title;
    }

    /** Returns the property's name, followed by its section in the Raft paper. */
    public String title() {
      return title;
    }
  }

  /** Throws an {@link IllegalStateException} that describes this violation. */
  public void fail() {
    throw new IllegalStateException("violated: " + property.title() + ": " + detail);
  }
}
