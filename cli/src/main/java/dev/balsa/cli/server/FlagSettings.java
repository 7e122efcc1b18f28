package dev.balsa.cli.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.balsa.core.Configuration;
import dev.balsa.internal.member.MemberSettings;
import dev.balsa.kv.AutoCompaction;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.node.ScrubLimits;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.sessions.SessionLimits;
import dev.balsa.server.config.GrpcSettings;
import dev.balsa.server.config.RateLimits;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.config.ServiceSettings;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Set;

/** Converts flags to the settings of the member and of its client ports. */
final class FlagSettings {
  private static final int REQUEST_BYTES_MAX = 32 << 20;
  private static final long SIZE_BYTES_MAX = 1L << 50;

  private FlagSettings() {}

  static MemberSettings member(Flags flags) {
    int election = electionMillis(flags);
    int heartbeat = flags.integer(Flag.HEARTBEAT_INTERVAL, 1, election / 3);
    if (!flags.isLab()) {
      new HeapPlan(configuredHeapBytes(), requestBytes(flags)).check();
    }
    MemberSettings base = MemberSettings.DEFAULT.withCommandBytes(requestBytes(flags));
    StoreLimits store = base.store();
    long quotaBytes = quotaBytes(flags, Runtime.getRuntime().maxMemory());
    boolean unlimitedHistory =
        FormDefault.UNLIMITED_HISTORY.of(flags)
            || flags.has(Flag.AUTO_COMPACTION_RETENTION)
            || flags.isOn(Flag.KEEP_HISTORY);
    return base.with(base.consensus().withTimes(election, heartbeat))
        .with(
            base.node()
                .withTimeouts(requestMillis(flags), base.node().timeouts().closeTimeoutMillis()))
        .with(unlimitedHistory ? autoCompaction(flags) : base.compaction())
        .with(snapshots(flags))
        .with(scrub(flags))
        .with(
            new StoreLimits(
                FormDefault.KEY_BYTES_MAX.of(flags),
                store.commandBytesMax(),
                store.commandBytesMax(),
                flags.integer(Flag.MAX_TXN_OPS, 1, 10_000),
                store.txnDepthMax(),
                quotaBytes,
                store.responseBytesMax(),
                scannedKeys(flags, quotaBytes),
                unlimitedHistory ? StoreLimits.HISTORY_UNLIMITED : store.historyBytesMax()));
  }

  /** By default, a request may scan the whole store once, however small its keys are. */
  static long scannedKeys(Flags flags, long quotaBytes) {
    long most = 1L << 31;
    long asked = flags.number(Flag.MAX_SCANNED_KEYS, 0, most);
    long fitting = quotaBytes / KeyValue.OVERHEAD_BYTES;
    return asked > 0 ? asked : Math.clamp(fitting, StoreLimits.DEFAULT.visitedKeysMax(), most);
  }

  /** Returns the value of -Xmx, which is more than the usable heap with some collectors. */
  private static long configuredHeapBytes() {
    return Long.parseLong(
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
            .getVMOption("MaxHeapSize")
            .getValue());
  }

  private static SnapshotLimits snapshots(Flags flags) {
    SnapshotLimits.Space space = SnapshotLimits.DEFAULT.space();
    return SnapshotLimits.DEFAULT
        .withLog(size(flags, Flag.SNAPSHOT_EVERY), size(flags, Flag.SNAPSHOT_KEPT))
        .withFree(
            size(flags, Flag.SNAPSHOT_FREE_MIN),
            space.lowSpaceEveryBytes(),
            space.freeCheckMillis())
        .withSendBytesPerSecond(size(flags, Flag.SNAPSHOT_RATE))
        .withWriteBytesPerSecond(size(flags, Flag.SNAPSHOT_WRITE_RATE));
  }

  private static ScrubLimits scrub(Flags flags) {
    String text = flags.text(Flag.SCRUB_EVERY);
    double seconds = text.matches("\\d+\\.?\\d*|\\.\\d+") ? Double.parseDouble(text) : 0;
    if (seconds < 0.1 || seconds > 2_000_000) {
      throw flags.invalid(Flag.SCRUB_EVERY, "from 0.1 to 2000000 seconds");
    }
    return new ScrubLimits(size(flags, Flag.SCRUB_RATE), (int) Math.round(seconds * 1000));
  }

  /** Parses a size. The settings classes validate the exact range. */
  private static long size(Flags flags, Flag flag) {
    return flags.bytes(flag, 0, SIZE_BYTES_MAX);
  }

  private static AutoCompaction autoCompaction(Flags flags) {
    Flag retention = Flag.AUTO_COMPACTION_RETENTION;
    AutoCompaction compaction;
    if (flags.oneOf(Flag.AUTO_COMPACTION_MODE, "periodic", "revision").equals("revision")) {
      long revisions = flags.number(retention, 0, Long.MAX_VALUE);
      compaction = revisions == 0 ? AutoCompaction.OFF : AutoCompaction.revisions(revisions);
    } else {
      Duration time =
          flags.text(retention).matches("\\d+")
              ? Duration.ofHours(flags.number(retention, 0, 1_000_000))
              : flags.duration(retention);
      compaction = time.isZero() ? AutoCompaction.OFF : AutoCompaction.periodic(time);
    }
    return flags.isOn(Flag.KEEP_HISTORY) ? compaction.keepingHistoryAtQuota() : compaction;
  }

  private static int electionMillis(Flags flags) {
    return flags.integer(Flag.ELECTION_TIMEOUT, 10, 50_000);
  }

  /** Returns the request timeout, which is longer than an election, as in etcd. */
  private static int requestMillis(Flags flags) {
    return FormDefault.REQUEST_BASE_MILLIS.of(flags) + 2 * electionMillis(flags);
  }

  private static int requestBytes(Flags flags) {
    return (int)
        flags.bytes(Flag.MAX_REQUEST_BYTES, StoreLimits.COMMAND_BYTES_MIN, REQUEST_BYTES_MAX);
  }

  /**
   * Returns the quota. A negative value, which disables the quota in etcd, selects the largest
   * quota that fits in the heap.
   */
  static long quotaBytes(Flags flags, long heapBytes) {
    long asked = flags.bytes(Flag.QUOTA_BACKEND_BYTES, -1, SIZE_BYTES_MAX);
    long most = MemberSettings.quotaBytesMax(heapBytes);
    if (asked > most) {
      throw new IllegalArgumentException(
          ("%s is %d (%,d MiB), but Balsa keeps the store in memory and a heap of %,d "
                  + "MiB can hold at most %d (%,d MiB); lower the quota or increase the heap size")
              .formatted(
                  Flag.QUOTA_BACKEND_BYTES, asked, asked >> 20, heapBytes >> 20, most, most >> 20));
    }
    if (asked == 0) {
      return flags.isLab()
          ? MemberSettings.DEFAULT.store().storeBytesMax()
          : Math.min(
              StoreLimits.DEFAULT.storeBytesMax(),
              new HeapPlan(heapBytes, requestBytes(flags)).quotaBytes());
    }
    return asked < 0 ? most : asked;
  }

  static ServerSettings server(Flags flags) {
    return ServerSettings.DEFAULT
        .withMemoryBytes(memoryBytes(flags))
        .withConnectionsMax(flags.integer(Flag.MAX_CONNECTIONS, 0, 1_000_000))
        .with(rates(flags))
        .withCapacityFor(requestBytes(flags), requestMillis(flags))
        .with(services(flags))
        .with(grpc(flags));
  }

  private static long memoryBytes(Flags flags) {
    long bytes = flags.bytes(Flag.MEMORY_BUDGET_BYTES, 0, Runtime.getRuntime().maxMemory());
    return bytes == 0 ? ServerSettings.DEFAULT.memoryBytes() : bytes;
  }

  private static RateLimits rates(Flags flags) {
    int requests = flags.integer(Flag.CLIENT_RATE, 0, Integer.MAX_VALUE);
    int burst =
        flags.has(Flag.CLIENT_BURST)
            ? flags.integer(Flag.CLIENT_BURST, 1, RateLimits.REQUESTS_BURST_MAX)
            : Math.clamp(2L * requests, 1, RateLimits.REQUESTS_BURST_MAX);
    long bytes = size(flags, Flag.CLIENT_BYTES);
    return RateLimits.DEFAULT
        .withRequests(requests, burst)
        .withBytes(bytes, Math.clamp(2 * bytes, 1, RateLimits.BYTES_BURST_MAX));
  }

  /**
   * Returns the progress interval of watches. As in etcd, 0 selects the default and the minimum is
   * 100 ms.
   */
  private static long watchProgressMillis(Flags flags) {
    long standard = ServerSettings.DEFAULT.services().watchProgressMillis();
    long millis = flags.duration(Flag.WATCH_PROGRESS_NOTIFY_INTERVAL).toMillis();
    return millis == 0 ? standard : Math.max(100, millis);
  }

  private static GrpcSettings grpc(Flags flags) {
    return new GrpcSettings(
        (int)
            Math.min(flags.number(Flag.MAX_CONCURRENT_STREAMS, 1, 0xffffffffL), Integer.MAX_VALUE),
        flags.duration(Flag.GRPC_KEEPALIVE_MIN_TIME).toMillis(),
        flags.duration(Flag.GRPC_KEEPALIVE_INTERVAL).toMillis(),
        flags.duration(Flag.GRPC_KEEPALIVE_TIMEOUT).toMillis());
  }

  private static ServiceSettings services(Flags flags) {
    return new ServiceSettings(
        flags.integer(Flag.MAX_LEARNERS, 0, Configuration.LEARNERS_MAX),
        flags.isOn(Flag.ENABLE_GRPC_GATEWAY),
        Set.copyOf(flags.list(Flag.CORS)),
        flags.oneOf(Flag.METRICS, "basic", "extensive").equals("extensive"),
        watchProgressMillis(flags),
        AuthFlags.settings(flags),
        Set.copyOf(flags.list(Flag.HOST_WHITELIST)),
        flags.isOn(Flag.ENABLE_EVENTS)
            ? ServiceSettings.Events.ENABLED
            : ServiceSettings.Events.DISABLED,
        sessions(flags),
        writeWindowBytes(flags),
        flags.integer(Flag.WORKER_THREADS, 2, 64));
  }

  private static long writeWindowBytes(Flags flags) {
    long bytes = size(flags, Flag.WRITE_WINDOW_BYTES);
    return bytes == 0 ? ServerSettings.DEFAULT.services().writeWindowBytes() : bytes;
  }

  private static SessionLimits sessions(Flags flags) {
    long bytes = flags.bytes(Flag.MAX_SESSION_BYTES, 0, 16L << 30);
    return ServiceSettings.sessionLimits(
        flags.integer(Flag.MAX_SESSIONS, 1, 100_000),
        bytes == 0 ? ServerSettings.DEFAULT.services().sessions().bytesMax() : bytes);
  }
}
