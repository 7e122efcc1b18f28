package dev.balsa.node;

/** The counters that a node maintains from startup. */
public enum Counter {
  /** Elections that this member started. */
  ELECTIONS,
  /** Leader changes that this member observed, including the loss of a leader. */
  LEADER_CHANGES,
  /** Leader changes that resulted in a new leader. */
  LEADERS_SEEN,
  /** Commands that this member appended as a leader. */
  PROPOSALS,
  /** Proposals, reads and membership changes that the core rejected. */
  REJECTIONS,
  /** Linearizable reads that were confirmed on this member. */
  READS,
  /** Synced writes to the log; one write may hold many entries. */
  LOG_WRITES,
  /** Entries that were synced to the log. */
  LOG_ENTRIES,
  /** Payload bytes of the entries that were synced to the log. */
  LOG_BYTES,
  /** Times that this leader waited for its disk because of {@code unsyncedBytesMax}. */
  LOG_WAITS,
  /** Entries that the state machine applied. */
  APPLIED,
  /** Snapshots that this member took of its own state. */
  SNAPSHOTS_TAKEN,
  /** Snapshots that replaced the state of this member. */
  SNAPSHOTS_RESTORED,
  /** Snapshot bytes received from other members. */
  SNAPSHOT_BYTES_RECEIVED,
  /** Bytes of the state files of incoming snapshots that did not have to be transferred. */
  SNAPSHOT_BYTES_REUSED,
  /** Outgoing snapshot transfers that exceeded {@code lowSpaceRetainedBytes}. */
  SNAPSHOT_TRANSFERS_ABORTED,
  /** Times that a state file was corrupt or missing, so that the state had to be repaired. */
  STATE_REPAIRS,
  /** Times the disk became full. */
  DISK_FULL;

  /** Returns the help text of the metric. */
  public String description() {
    return switch (this) {
      case ELECTIONS -> "Number of elections started by this member.";
      case LEADER_CHANGES -> "Number of leader changes seen, including the loss of a leader.";
      case LEADERS_SEEN -> "Number of new leaders seen.";
      case PROPOSALS -> "Number of commands appended as leader.";
      case REJECTIONS -> "Number of proposals, reads and membership changes rejected.";
      case READS -> "Number of linearizable reads confirmed on this member.";
      case LOG_WRITES -> "Number of synced log writes.";
      case LOG_ENTRIES -> "Number of entries synced to the log.";
      case LOG_BYTES -> "Payload bytes synced to the log.";
      case LOG_WAITS -> "Number of times the leader waited because too many bytes were unsynced.";
      case APPLIED -> "Number of entries applied to the state machine.";
      case SNAPSHOTS_TAKEN -> "Number of snapshots taken.";
      case SNAPSHOTS_RESTORED -> "Number of snapshots restored.";
      case SNAPSHOT_BYTES_RECEIVED -> "Snapshot bytes received from other members.";
      case SNAPSHOT_BYTES_REUSED -> "Bytes of incoming snapshots that were already on disk.";
      case SNAPSHOT_TRANSFERS_ABORTED ->
          "Number of outgoing snapshot transfers aborted to free disk space.";
      case STATE_REPAIRS -> "Number of repairs started because a state file was corrupt.";
      case DISK_FULL -> "Number of times the disk became full.";
    };
  }
}
