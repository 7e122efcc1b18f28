package dev.balsa.internal.monitoring;

import dev.balsa.core.HardState;
import dev.balsa.core.RoleName;
import dev.balsa.internal.running.RunningMember;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.table.BlockCache;
import dev.balsa.node.Build;
import dev.balsa.node.Counter;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.telemetry.Metric;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
  APPLY_PAUSED("1 while the member applies no entries until its tables are written."),
  STATE_DAMAGED(
      "1 while a state file is damaged, or a failed read keeps entries from being applied."),
  MEMBERS_CHANGING("1 while a membership change is in progress."),
  CLUSTER_LEVEL("The cluster level in force."),
  HIGHEST_LEVEL("The highest cluster level that the member's version supports."),
  STORE_KEYS("Number of keys in the store."),
  STORE_BYTES("Bytes in the store that count against the quota."),
  STORE_BYTES_MAX("The store quota in bytes."),
  STORE_REVISION("The current revision of the store."),
  STORE_LEASES("Number of leases in the store."),
  STORE_MEMORY_QUOTA_BYTES("The memory quota in bytes, which limits one write and the leases.");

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
      case APPLY_PAUSED -> toLong(status.paused());
      case STATE_DAMAGED -> toLong(status.repairing());
      case MEMBERS_CHANGING -> toLong(status.members().isChanging());
      case CLUSTER_LEVEL -> status.levels().level();
      case HIGHEST_LEVEL -> status.levels().build().highestLevel();
      case STORE_KEYS -> store.keyCount();
      case STORE_BYTES ->
          limits.historyBytesMax() == StoreLimits.HISTORY_UNLIMITED
              ? store.sizeBytes()
              : store.liveBytes();
      case STORE_BYTES_MAX -> store.quotaBytes(limits);
      case STORE_REVISION -> store.revision();
      case STORE_LEASES -> store.leases().size();
      case STORE_MEMORY_QUOTA_BYTES -> store.memoryQuotaBytes(limits);
    };
  }

  /** Returns all counters and gauges of a member. */
  public static List<Metric> metrics(RunningMember member, StoreLimits limits) {
    List<Metric> metrics = new ArrayList<>();
    for (Counter counter : Counter.values()) {
      LongSupplier value = () -> member.node().count(counter);
      metrics.add(new Metric(metricName(counter), counter.description(), true, value));
    }
    for (MemberGauge gauge : values()) {
      LongSupplier value = () -> gauge.read(member.node().status(), member.store().view(), limits);
      metrics.add(new Metric(metricName(gauge), gauge.description, false, value));
    }
    metrics.add(buildInfo(member.node().settings().build()));
    metrics.addAll(tableMetrics(member.node(), member.store().cache()));
    return List.copyOf(metrics);
  }

  /** Returns the metric that names Balsa's version. */
  public static Metric buildInfo(Build build) {
    return new Metric(
        "balsa.build.info",
        "Always 1; its label is the version of Balsa.",
        false,
        () -> 1,
        Map.of("version", build.version()));
  }

  /** Returns the metrics of the store's tables, of the jobs that write them, and of their cache. */
  public static List<Metric> tableMetrics(RaftNode node, BlockCache cache) {
    return List.of(
        new Metric(
            "balsa.tables",
            "Number of tables in the latest snapshot; 0 while the store is on the heap.",
            false,
            () -> node.stateFileStats().files()),
        new Metric(
            "balsa.tables.bytes",
            "Size of the tables in the latest snapshot.",
            false,
            () -> node.stateFileStats().sizeBytes()),
        new Metric(
            "balsa.tables.unlisted.bytes",
            "Size of the tables that are unfinished or about to be deleted.",
            false,
            () -> node.stateFileStats().unlistedBytes()),
        new Metric(
            "balsa.tables.written.bytes",
            "Bytes written to tables by snapshots, merges and cleaning.",
            true,
            () -> node.stateFileStats().writtenBytes()),
        new Metric(
            "balsa.apply.pauses",
            "Times that the member stopped applying entries until its tables were written.",
            true,
            () -> node.stateFileStats().pauses()),
        new Metric("balsa.cache.bytes", "Bytes in the cache of tables.", false, cache::sizeBytes),
        new Metric("balsa.cache.hits", "Lookups that the cache served.", true, cache::hits),
        new Metric("balsa.cache.misses", "Lookups that missed the cache.", true, cache::misses));
  }

  private static String metricName(Enum<?> metric) {
    return "balsa." + metric.name().toLowerCase(Locale.ROOT).replace('_', '.');
  }

  private static long toLong(boolean value) {
    return value ? 1 : 0;
  }
}
