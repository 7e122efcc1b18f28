package dev.balsa.cli.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import dev.balsa.core.Configuration;
import dev.balsa.core.Settings;
import dev.balsa.internal.member.MemberAssembly;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.internal.settings.StoreMemory;
import dev.balsa.kv.AutoCompaction;
import dev.balsa.kv.StoreLimits;
import dev.balsa.log.directory.Volume;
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
import java.util.concurrent.TimeUnit;

/** Converts flags to the settings of the member and of its client ports. */
public final class FlagSettings {
  private static final int REQUEST_BYTES_MAX = 32 << 20;
  private static final int REQUEST_BASE_MILLIS = 5_000;
  private static final int HEARTBEATS_PER_ELECTION_MIN = 5;
  private static final long YEAR_MILLIS = Duration.ofDays(365).toMillis();
  private static final long SIZE_BYTES_MAX = 1L << 50;

  /** Suffices for a transaction with 128 comparisons and operations on single keys. */
  private static final long SCANNED_KEYS_MIN = 100_000;

  private FlagSettings() {}

  static MemberSettings member(Flags flags) {
    int election = electionMillis(flags);
    int heartbeat =
        flags.integer(Flag.HEARTBEAT_INTERVAL, 1, election / HEARTBEATS_PER_ELECTION_MIN);
    int priority = flags.integer(Flag.LEADER_PRIORITY, 1, Settings.PRIORITY_MAX);
    int processors = Runtime.getRuntime().availableProcessors();
    checkMemory(flags, configuredHeapBytes(), machineBytes(), processors);
    // A member must accept the entries of a peer whose heap allows larger requests.
    MemberSettings base = MemberSettings.DEFAULT.withCommandBytes(entryBytes(flags));
    StoreLimits store = base.store().withCommandBytesMax(requestBytes(flags));
    long heapBytes = Runtime.getRuntime().maxMemory();
    Volume volume = MemberAssembly.volume(flags.memberDirectory());
    long quotaBytes = quotaBytes(flags, volume);
    return base.withConsensus(
            base.consensus().withTimes(election, heartbeat).withPriority(priority))
        .withNode(
            base.node()
                .withTimeouts(requestMillis(flags), base.node().timeouts().closeTimeoutMillis()))
        .withCompaction(autoCompaction(flags))
        .withSnapshots(snapshots(flags, base.snapshots()))
        .withScrub(scrub(flags))
        .withMemory(storeMemory(flags, heapBytes))
        .withStore(
            store
                // As in etcd, only the size of the request limits a key.
                .withKeyBytesMax(REQUEST_BYTES_MAX)
                .withValueBytesMax(store.commandBytesMax())
                .withTxnOpsMax((int) flags.clamped(Flag.MAX_TXN_OPS, 1, StoreLimits.TXN_OPS_MAX))
                .withStoreBytesMax(quotaBytes)
                .withVolumeQuotaBytes(MemberSettings.quotaBytesMax(volume))
                .withVisitedKeysMax(scannedKeys(flags))
                .withHistoryBytesMax(StoreLimits.HISTORY_UNLIMITED)
                .withMemoryQuotaBytes(memoryQuotaBytes(flags, heapBytes)));
  }

  /** Returns the limits of a server with the given quota, a heap of 1 GiB, and no other flags. */
  public static StoreLimits defaultStoreLimits(long quotaBytes) {
    return StoreLimits.DEFAULT
        .withKeyBytesMax(REQUEST_BYTES_MAX)
        .withStoreBytesMax(quotaBytes)
        .withHistoryBytesMax(StoreLimits.HISTORY_UNLIMITED);
  }

  static StoreMemory storeMemory(Flags flags, long heapBytes) {
    StoreMemory memory = StoreMemory.ofServer(heapBytes);
    if (flags.has(Flag.STORE_MEMORY_BYTES)) {
      memory = memory.withMemoryBytes(size(flags, Flag.STORE_MEMORY_BYTES));
    }
    return flags.has(Flag.STORE_CACHE_BYTES)
        ? memory.withCacheBytes(flags.number(Flag.STORE_CACHE_BYTES, 0, heapBytes))
        : memory;
  }

  /** Returns the memory quota, and checks that it fits in the heap with the rest of the store. */
  static long memoryQuotaBytes(Flags flags, long heapBytes) {
    long asked =
        flags.number(Flag.QUOTA_MEMORY_BYTES) == 0
            ? 0
            : flags.number(Flag.QUOTA_MEMORY_BYTES, 1 << 10, 1L << 40);
    HeapPlan plan = plan(flags, heapBytes);
    long bytes = asked > 0 ? asked : plan.memoryQuotaBytes();
    plan.checkStoreFits(storeMemory(flags, heapBytes), bytes);
    return bytes;
  }

  /** Checks the sizes of the heap and the memory. The advice of either error satisfies both. */
  static void checkMemory(Flags flags, long heapBytes, long memoryBytes, int processors) {
    // The memory comes first, because the advice to raise the heap helps only if that heap fits.
    plan(flags, Math.max(heapBytes, HeapPlan.HEAP_BYTES_MIN))
        .checkProcessFits(memoryBytes, processors);
    HeapPlan.check(heapBytes);
  }

  private static HeapPlan plan(Flags flags, long heapBytes) {
    long clientBytes = memoryBytes(flags, heapBytes) + sessions(flags, heapBytes).bytesMax();
    return HeapPlan.fit(heapBytes, entryBytes(flags), clientBytes);
  }

  /** Returns the memory limit of the container or, without one, the memory of the machine. */
  private static long machineBytes() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
  }

  private static long scannedKeys(Flags flags) {
    return flags.number(Flag.MAX_SCANNED_KEYS, SCANNED_KEYS_MIN, 1L << 31);
  }

  /** Returns the value of -Xmx, which is more than the usable heap with some collectors. */
  private static long configuredHeapBytes() {
    return Long.parseLong(
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
            .getVMOption("MaxHeapSize")
            .getValue());
  }

  private static SnapshotLimits snapshots(Flags flags, SnapshotLimits base) {
    return base.withLog(size(flags, Flag.SNAPSHOT_EVERY), size(flags, Flag.SNAPSHOT_KEPT))
        .withSpace(base.space().withFreeBytesMin(size(flags, Flag.SNAPSHOT_FREE_MIN)))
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
    return flags.number(flag, 0, SIZE_BYTES_MAX);
  }

  private static AutoCompaction autoCompaction(Flags flags) {
    Flag retention = Flag.AUTO_COMPACTION_RETENTION;
    String text = flags.text(retention);
    boolean isCount = text.matches("\\+?\\d{1,18}");
    // etcd accepts a duration in either mode, and counts its nanoseconds as revisions.
    long count = isCount ? Long.parseLong(text) : flags.duration(retention).toNanos();
    AutoCompaction compaction;
    if (flags.oneOf(Flag.AUTO_COMPACTION_MODE, "periodic", "revision").equals("revision")) {
      compaction = count <= 0 ? AutoCompaction.OFF : AutoCompaction.revisions(count);
    } else {
      long millis = isCount ? TimeUnit.HOURS.toMillis(count) : Math.ceilDiv(count, 1_000_000);
      compaction =
          millis <= 0
              ? AutoCompaction.OFF
              : AutoCompaction.periodic(Duration.ofMillis(Math.min(millis, 99 * YEAR_MILLIS)));
    }
    return flags.isOn(Flag.KEEP_HISTORY) ? compaction.keepingHistoryAtQuota() : compaction;
  }

  private static int electionMillis(Flags flags) {
    return Math.max(10, flags.integer(Flag.ELECTION_TIMEOUT, 5, 50_000));
  }

  /** Returns the request timeout, which is longer than an election, as in etcd. */
  private static int requestMillis(Flags flags) {
    return REQUEST_BASE_MILLIS + 2 * electionMillis(flags);
  }

  private static int entryBytes(Flags flags) {
    if (flags.number(Flag.MAX_REQUEST_BYTES) < 0) {
      throw flags.invalid(Flag.MAX_REQUEST_BYTES, Syntax.UNSIGNED.description);
    }
    return (int)
        flags.clamped(Flag.MAX_REQUEST_BYTES, StoreLimits.COMMAND_BYTES_MIN, REQUEST_BYTES_MAX);
  }

  private static int requestBytes(Flags flags) {
    int asked = entryBytes(flags);
    long heapBytes = configuredHeapBytes();
    int fitting = plan(flags, heapBytes).requestBytes();
    return fitting < asked ? lower(flags, Flag.MAX_REQUEST_BYTES, fitting, heapBytes) : asked;
  }

  /**
   * Returns the quota. A negative value disables it, as in etcd. Charts pass generous quotas to
   * etcd, so one that the volume cannot hold is lowered rather than rejected.
   */
  static long quotaBytes(Flags flags, Volume volume) {
    Flag flag = Flag.QUOTA_BACKEND_BYTES;
    long asked = flags.number(flag);
    if (asked < 0) {
      return StoreLimits.STORE_BYTES_MAX;
    }
    return asked == 0
        ? Math.min(StoreLimits.DEFAULT.storeBytesMax(), MemberSettings.quotaBytesMax(volume))
        : MemberSettings.fitQuota(
            asked, volume, flag.toString(), /* rejects= */ false, flags::warn);
  }

  private static int lower(Flags flags, Flag flag, int bytes, long heapBytes) {
    flags.warn(
        ("%s is %s, but a heap of %,d MiB allows only %d (%,d MiB), which this member enforces; "
                + "add memory, or set -Xmx in BALSA_JAVA_OPTS")
            .formatted(flag, flags.text(flag), heapBytes >> 20, bytes, bytes >> 20));
    return bytes;
  }

  static ServerSettings server(Flags flags) {
    return ServerSettings.DEFAULT
        .withMemoryBytes(memoryBytes(flags, Runtime.getRuntime().maxMemory()))
        .withConnectionsMax(flags.integer(Flag.MAX_CONNECTIONS, 0, 1_000_000))
        .withRates(rates(flags))
        .withCapacityFor(requestBytes(flags), requestMillis(flags))
        .withServices(services(flags))
        .withGrpc(grpc(flags));
  }

  private static long memoryBytes(Flags flags, long heapBytes) {
    long bytes = flags.number(Flag.MEMORY_BUDGET_BYTES, 0, heapBytes);
    return bytes == 0 ? ServerSettings.forHeap(heapBytes).memoryBytes() : bytes;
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
    return millis <= 0 ? standard : Math.clamp(millis, 100, YEAR_MILLIS);
  }

  private static GrpcSettings grpc(Flags flags) {
    long streams = flags.number(Flag.MAX_CONCURRENT_STREAMS, 0, 0xffffffffL);
    return new GrpcSettings(
        streams == 0 ? Integer.MAX_VALUE : (int) Math.min(streams, Integer.MAX_VALUE),
        millis(flags, Flag.GRPC_KEEPALIVE_MIN_TIME),
        millis(flags, Flag.GRPC_KEEPALIVE_INTERVAL),
        millis(flags, Flag.GRPC_KEEPALIVE_TIMEOUT));
  }

  private static long millis(Flags flags, Flag flag) {
    return Math.clamp(flags.duration(flag).toMillis(), 0, YEAR_MILLIS);
  }

  private static ServiceSettings services(Flags flags) {
    return new ServiceSettings(
        (int) flags.clamped(Flag.MAX_LEARNERS, 0, Configuration.LEARNERS_MAX),
        flags.isOn(Flag.ENABLE_GRPC_GATEWAY),
        Set.copyOf(flags.list(Flag.CORS)),
        flags.text(Flag.METRICS).equals("extensive"),
        watchProgressMillis(flags),
        AuthFlags.settings(flags),
        Set.copyOf(flags.list(Flag.HOST_WHITELIST)),
        flags.isOn(Flag.ENABLE_EVENTS)
            ? ServiceSettings.Events.ENABLED
            : ServiceSettings.Events.DISABLED,
        sessions(flags, Runtime.getRuntime().maxMemory()),
        writeWindowBytes(flags),
        flags.integer(Flag.WORKER_THREADS, 2, 64),
        slowRequestThreshold(flags));
  }

  /** As in etcd, 0 selects the default. */
  private static Duration slowRequestThreshold(Flags flags) {
    Duration threshold = flags.duration(Flag.WARNING_UNARY_REQUEST_DURATION);
    return threshold.isZero()
        ? ServerSettings.DEFAULT.services().slowRequestThreshold()
        : threshold;
  }

  private static long writeWindowBytes(Flags flags) {
    long bytes = size(flags, Flag.WRITE_WINDOW_BYTES);
    return bytes == 0 ? ServerSettings.DEFAULT.services().writeWindowBytes() : bytes;
  }

  private static SessionLimits sessions(Flags flags, long heapBytes) {
    long bytes = flags.number(Flag.MAX_SESSION_BYTES, 0, 16L << 30);
    return SessionLimits.DEFAULT
        .withSessionsMax(flags.integer(Flag.MAX_SESSIONS, 1, 100_000))
        .withBytesMax(
            bytes == 0
                ? ServerSettings.forHeap(heapBytes).services().sessions().bytesMax()
                : bytes);
  }
}
