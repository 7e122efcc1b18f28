package dev.balsa.node;

/** The counts that a node keeps from its start on. */
public enum Counter {
  /** Elections that this member started. */
  ELECTIONS,
  /** Changes of the leader that this member knows, also to "none". */
  LEADER_CHANGES,
  /** Of these, the times that there was a leader. */
  LEADERS_SEEN,
  /** Commands that this member appended as a leader. */
  PROPOSALS,
  /** Proposals, reads and membership changes that the core refused. */
  REFUSALS,
  /** Linearizable reads that were confirmed on this member. */
  READS,
  /** Synced writes to the log; one write may hold many entries. */
  LOG_WRITES,
  /** Entries that were synced to the log. */
  LOG_ENTRIES,
  /** Payload bytes of the entries that were synced to the log. */
  LOG_BYTES,
  /** Entries that the state machine applied. */
  APPLIED,
  /** Snapshots that this member took of its own state. */
  SNAPSHOTS_TAKEN,
  /** Snapshots that replaced the state of this member. */
  SNAPSHOTS_RESTORED,
  /** Bytes of snapshots that other members sent. */
  SNAPSHOT_BYTES_RECEIVED,
  /**
   * Bytes of received snapshots that came from this member's own older snapshot instead of the
   * network.
   */
  SNAPSHOT_BYTES_REUSED,
  /** Times the disk became full. */
  DISK_FULL;

  /** One sentence for the help text of the metric. */
  public String description() {
    return switch (this) {
      case ELECTIONS -> "Times this member became a candidate.";
      case LEADER_CHANGES -> "Times it learned of another leader, or of none.";
      case LEADERS_SEEN -> "Times it learned of a new leader.";
      case PROPOSALS -> "Commands it appended as a leader.";
      case REFUSALS -> "Proposals, reads and changes its core refused.";
      case READS -> "Linearizable reads that were confirmed here.";
      case LOG_WRITES -> "Writes that were synced to its log.";
      case LOG_ENTRIES -> "Entries that were synced to its log.";
      case LOG_BYTES -> "Bytes of commands that were synced to its log.";
      case APPLIED -> "Entries its state machine applied.";
      case SNAPSHOTS_TAKEN -> "Snapshots it took of its state.";
      case SNAPSHOTS_RESTORED -> "Snapshots that took the place of its state.";
      case SNAPSHOT_BYTES_RECEIVED -> "Bytes of snapshots that others sent it.";
      case SNAPSHOT_BYTES_REUSED -> "Bytes of them that its own snapshot had already.";
      case DISK_FULL -> "Times its disk became full.";
    };
  }
}
