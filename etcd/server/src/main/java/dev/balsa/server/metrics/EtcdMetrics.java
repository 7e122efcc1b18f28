package dev.balsa.server.metrics;

import static dev.balsa.server.metrics.PrometheusText.bool;
import static dev.balsa.server.metrics.PrometheusText.label;

import dev.balsa.core.HardState;
import dev.balsa.core.RoleName;
import dev.balsa.kv.StoreView;
import dev.balsa.net.PeerConnectionStatus;
import dev.balsa.node.Counter;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.timing.NodeTimings;
import dev.balsa.server.config.Version;
import dev.balsa.server.rpc.ServedMember;
import dev.balsa.server.rpc.StoreAccess;
import dev.balsa.server.watch.WatchService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The metrics that etcd's dashboards and alerts use, with etcd's names, labels and buckets. */
public record EtcdMetrics(
    ServedMember member, StoreAccess store, WatchService watches, GrpcMetrics calls) {
  /** The first bucket boundary above etcd's threshold of 100 ms. */
  private static final long SLOW_APPLY_NANOS = 128_000_000;

  private static final Pattern RESIDENT_KIB = Pattern.compile("VmRSS:\\s*(\\d+) kB");

  void writeTo(PrometheusText out) {
    server(out, member.node().status());
    durations(out, member.node().timings());
    state(out, member.store().view());
    peers(out);
    calls.writeTo(out);
    process(out);
  }

  private void server(PrometheusText out, NodeStatus status) {
    out.info(
        "etcd_server_version",
        "The etcd version whose API is served.",
        label("server_version", Version.ETCD));
    out.info(
        "etcd_cluster_version",
        "The etcd major and minor version whose API is served.",
        label("cluster_version", Version.ETCD.substring(0, Version.ETCD.lastIndexOf('.'))));
    out.info(
        "etcd_server_id",
        "The ID of this member.",
        label("server_id", Long.toHexString(status.member())));
    out.gauge(
        "etcd_server_has_leader",
        "1 if this member has a leader, otherwise 0.",
        bool(status.leader() != HardState.NONE));
    out.gauge(
        "etcd_server_is_leader",
        "1 if this member is the leader, otherwise 0.",
        bool(status.role() == RoleName.LEADER));
    out.gauge(
        "etcd_server_is_learner",
        "1 if this member is a learner, otherwise 0.",
        bool(status.members().configuration().learners().contains(status.member())));
    out.counter(
        "etcd_server_leader_changes_seen_total",
        "Leader changes seen by this member.",
        member.node().count(Counter.LEADERS_SEEN));
    out.gauge("etcd_server_proposals_committed_total", "The commit index.", status.commitIndex());
    out.gauge("etcd_server_proposals_applied_total", "The applied index.", status.appliedIndex());
    out.gauge(
        "etcd_server_proposals_pending", "Client writes in progress.", store.pendingProposals());
    out.counter(
        "etcd_server_proposals_failed_total",
        "Client writes that failed or have an unknown outcome.",
        store.failedProposals());
    out.gauge(
        "etcd_server_quota_backend_bytes",
        "The storage quota in bytes.",
        member.store().view().quotaBytes(member.limits()));
  }

  private static void durations(PrometheusText out, NodeTimings timings) {
    out.histogram(
        "etcd_disk_wal_fsync_duration_seconds", "Latency of log syncs.", timings.logSyncs());
    out.histogram(
        "etcd_disk_backend_commit_duration_seconds",
        "Latency of applying a batch of entries.",
        timings.applies());
    NavigableMap<Long, Long> applies = timings.applies().cumulativeCounts();
    out.counter(
        "etcd_server_slow_apply_total",
        "Batches of entries that took more than 128 ms to apply.",
        applies.lastEntry().getValue() - applies.getOrDefault(SLOW_APPLY_NANOS, 0L));
  }

  private void state(PrometheusText out, StoreView view) {
    out.gauge(
        "etcd_mvcc_db_total_size_in_bytes",
        "Size of the store, including its history.",
        view.sizeBytes());
    out.gauge(
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "Size of the store in use; always equal to the total size.",
        view.sizeBytes());
    out.gauge("etcd_debugging_mvcc_keys_total", "Keys in the store.", view.keyCount());
    out.gauge("etcd_debugging_mvcc_current_revision", "The current revision.", view.revision());
    out.gauge(
        "etcd_debugging_mvcc_compact_revision",
        "The revision of the last compaction.",
        view.compactRevision());
    out.gauge(
        "etcd_debugging_mvcc_watch_stream_total", "Open watch streams.", watches.streamCount());
    out.gauge("etcd_debugging_mvcc_watcher_total", "Watchers.", watches.watcherCount());
    out.gauge(
        "etcd_debugging_mvcc_slow_watcher_total", "Lagging watchers.", watches.slowWatcherCount());
    out.counter("etcd_debugging_mvcc_events_total", "Watch events sent.", watches.sentEventCount());
    successes(out, "etcd_mvcc_put_total", "KV/Put");
    successes(out, "etcd_mvcc_delete_total", "KV/DeleteRange");
    successes(out, "etcd_mvcc_range_total", "KV/Range");
    successes(out, "etcd_mvcc_txn_total", "KV/Txn");
    successes(out, "etcd_debugging_lease_granted_total", "Lease/LeaseGrant");
    successes(out, "etcd_debugging_lease_revoked_total", "Lease/LeaseRevoke");
  }

  private void successes(PrometheusText out, String name, String method) {
    out.counter(
        name, "Successful calls of " + method + " on this member.", calls.succeeded(method));
  }

  private void peers(PrometheusText out) {
    byPeer(
        out,
        "etcd_network_peer_sent_bytes_total",
        "Bytes sent to a peer.",
        "To",
        PeerConnectionStatus::bytesOut);
    byPeer(
        out,
        "etcd_network_peer_received_bytes_total",
        "Bytes received from a peer.",
        "From",
        PeerConnectionStatus::bytesIn);
    byPeer(
        out,
        "etcd_network_peer_sent_failures_total",
        "Messages that could not be sent.",
        "To",
        PeerConnectionStatus::dropped);
    String name = "etcd_network_peer_round_trip_time_seconds";
    out.family(name, "histogram", "Round-trip time of pings to a peer.");
    member
        .links()
        .get()
        .forEach(link ->
            out.buckets(name, label("To", Long.toHexString(link.member())), link.roundTrips()));
  }

  private void byPeer(
      PrometheusText out,
      String name,
      String help,
      String key,
      ToLongFunction<PeerConnectionStatus> value) {
    out.family(name, "counter", help);
    member
        .links()
        .get()
        .forEach(link ->
            out.sample(name, label(key, Long.toHexString(link.member())), value.applyAsLong(link)));
  }

  private static void process(PrometheusText out) {
    ProcessHandle.Info info = ProcessHandle.current().info();
    info.startInstant()
        .ifPresent(start ->
            out.gauge(
                "process_start_time_seconds",
                "Process start time, in seconds since the epoch.",
                start.getEpochSecond()));
    info.totalCpuDuration()
        .ifPresent(cpu ->
            out.counter(
                "process_cpu_seconds_total",
                "CPU time used by the process.",
                PrometheusText.seconds(cpu.toNanos())));
    out.family("process_resident_memory_bytes", "gauge", "Resident memory size of the process.");
    try {
      Matcher resident = RESIDENT_KIB.matcher(Files.readString(Path.of("/proc/self/status")));
      if (resident.find()) {
        out.sample("process_resident_memory_bytes", "", Long.parseLong(resident.group(1)) << 10);
      }
    } catch (IOException notLinux) {
      // Java has no portable source for this value, so omit the sample.
    }
  }
}
