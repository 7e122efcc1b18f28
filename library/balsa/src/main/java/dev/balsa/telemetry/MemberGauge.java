package dev.balsa.telemetry;

import dev.balsa.core.HardState;
import dev.balsa.core.RoleName;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.StoreView;
import dev.balsa.node.Counter;
import dev.balsa.node.NodeStatus;

/**
 * The numbers of a member that rise and fall; {@link Counter} has those that only rise. The server
 * and Micrometer publish them under the same names.
 */
public enum MemberGauge {
  UP("1 if the member runs."),
  LEADS("1 if it leads."),
  KNOWS_LEADER("1 if it knows a leader."),
  TERM("Its current term."),
  LAST_INDEX("Last entry of its log."),
  DURABLE_INDEX("Last entry that is on its disk."),
  COMMIT_INDEX("Last entry it knows to be committed."),
  APPLIED_INDEX("Last entry it has applied."),
  SNAPSHOT_INDEX("Last entry of its newest snapshot."),
  LEADER_CONTACT_MILLIS("Milliseconds since it heard from the leader, -1 if never."),
  DISK_IS_FULL("1 if its disk takes no more entries."),
  MEMBERS_CHANGING("1 while a change of the members is going on."),
  STORE_KEYS("Keys in its store."),
  STORE_BYTES("Bytes of its store that count against the quota."),
  STORE_BYTES_MAX("Its quota."),
  STORE_REVISION("Revision of its store.");

  private final String description;

  MemberGauge(String description) {
    this.description = description;
  }

  /** One sentence for the help text of the metric. */
  public String description() {
    return description;
  }

  /** The value for a member in a state. */
  public long read(NodeStatus status, StoreView store, StoreLimits limits) {
    return switch (this) {
      case UP -> truth(status.phase() == NodeStatus.Phase.RUNNING);
      case LEADS -> truth(status.role() == RoleName.LEADER);
      case KNOWS_LEADER -> truth(status.leader() != HardState.NONE);
      case TERM -> status.term();
      case LAST_INDEX -> status.lastIndex();
      case DURABLE_INDEX -> status.durableIndex();
      case COMMIT_INDEX -> status.commitIndex();
      case APPLIED_INDEX -> status.appliedIndex();
      case SNAPSHOT_INDEX -> status.snapshotIndex();
      case LEADER_CONTACT_MILLIS -> status.lastContactMillis();
      case DISK_IS_FULL -> truth(status.diskFull());
      case MEMBERS_CHANGING -> truth(status.members().isChanging());
      case STORE_KEYS -> store.keyCount();
      case STORE_BYTES ->
          limits.historyBytesMax() == StoreLimits.HISTORY_UNLIMITED
              ? store.sizeBytes()
              : store.liveBytes();
      case STORE_BYTES_MAX -> store.quotaBytes(limits);
      case STORE_REVISION -> store.revision();
    };
  }

  private static long truth(boolean value) {
    return value ? 1 : 0;
  }
}
