package dev.balsa.internal.member;

import dev.balsa.core.HardState;
import dev.balsa.core.RoleName;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.StoreView;
import dev.balsa.node.Counter;
import dev.balsa.node.NodeStatus;
import dev.balsa.telemetry.Metric;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * The gauges of a member; {@link Counter} lists its counters. The server and the library publish
 * them under the same names.
 */
public enum MemberGauge {
  UP("1 if the member is running."),
  LEADS("1 if the member is the leader."),
  KNOWS_LEADER("1 if the member has a leader."),
  TERM("The current term."),
  LAST_INDEX("Index of the last log entry."),
  DURABLE_INDEX("Index of the last entry synced to disk."),
  COMMIT_INDEX("Index of the last entry known to be committed."),
  APPLIED_INDEX("Index of the last applied entry."),
  SNAPSHOT_INDEX("Index of the last entry in the latest snapshot."),
  LEADER_CONTACT_MILLIS(
      "Milliseconds since the last contact with the leader, or -1 if there has been none."),
  DISK_IS_FULL("1 if the disk is full and writes are rejected."),
  MEMBERS_CHANGING("1 while a membership change is in progress."),
  STORE_KEYS("Number of keys in the store."),
  STORE_BYTES("Bytes in the store that count against the quota."),
  STORE_BYTES_MAX("The store quota in bytes."),
  STORE_REVISION("The current revision of the store.");

  private final String description;

  MemberGauge(String description) {
    this.description = description;
  }

  /** Returns the help text of the metric. */
  public String description() {
    return description;
  }

  /** Returns the value for a member in the given state. */
  public long read(NodeStatus status, StoreView store, StoreLimits limits) {
    return switch (this) {
      case UP -> toLong(status.phase() == NodeStatus.Phase.RUNNING);
      case LEADS -> toLong(status.role() == RoleName.LEADER);
      case KNOWS_LEADER -> toLong(status.leader() != HardState.NONE);
      case TERM -> status.term();
      case LAST_INDEX -> status.lastIndex();
      case DURABLE_INDEX -> status.durableIndex();
      case COMMIT_INDEX -> status.commitIndex();
      case APPLIED_INDEX -> status.appliedIndex();
      case SNAPSHOT_INDEX -> status.snapshotIndex();
      case LEADER_CONTACT_MILLIS -> status.lastContactMillis();
      case DISK_IS_FULL -> toLong(status.diskFull());
      case MEMBERS_CHANGING -> toLong(status.members().isChanging());
      case STORE_KEYS -> store.keyCount();
      case STORE_BYTES ->
          limits.historyBytesMax() == StoreLimits.HISTORY_UNLIMITED
              ? store.sizeBytes()
              : store.liveBytes();
      case STORE_BYTES_MAX -> store.quotaBytes(limits);
      case STORE_REVISION -> store.revision();
    };
  }

  /** Returns all counters and gauges of a member. */
  static List<Metric> metrics(RunningMember member, StoreLimits limits) {
    List<Metric> metrics = new ArrayList<>();
    for (Counter counter : Counter.values()) {
      LongSupplier value = () -> member.node().count(counter);
      metrics.add(new Metric(metricName(counter), counter.description(), true, value));
    }
    for (MemberGauge gauge : values()) {
      LongSupplier value = () -> gauge.read(member.node().status(), member.store().view(), limits);
      metrics.add(new Metric(metricName(gauge), gauge.description, false, value));
    }
    return List.copyOf(metrics);
  }

  private static String metricName(Enum<?> metric) {
    return "balsa." + metric.name().toLowerCase(Locale.ROOT).replace('_', '.');
  }

  private static long toLong(boolean value) {
    return value ? 1 : 0;
  }
}
