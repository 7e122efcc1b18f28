package dev.balsa.internal.settings;

import dev.balsa.core.Check;
import dev.balsa.core.Settings;
import dev.balsa.kv.AutoCompaction;
import dev.balsa.kv.StoreLimits;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.Volume;
import dev.balsa.net.NetLimits;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.ScrubLimits;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.sessions.SessionLimits;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.InstantSource;
import java.util.function.Consumer;

/**
 * The timeouts and limits of a member, grouped by component. The defaults suit a local network.
 *
 * @param log the log settings; the member fills in the owner
 * @param leaseSeconds the TTL of this member's lease, 2 to 600
 * @param clock the wall clock, which dates backups and gives a restored cluster its first term
 */
@RecordBuilder
public record MemberSettings(
    Settings consensus,
    NodeLimits node,
    LogSettings log,
    NetLimits net,
    SnapshotLimits snapshots,
    StoreLimits store,
    StoreMemory memory,
    AutoCompaction compaction,
    ScrubLimits scrub,
    SessionLimits sessions,
    int leaseSeconds,
    InstantSource clock)
    implements MemberSettingsBuilder.With {
  /** The default memory quota is at most the heap size divided by this value. */
  private static final int MEMORY_QUOTA_HEAP_DIVISOR = 6;

  /** The disk space for the log, and for tables that are being written. */
  private static final long DISK_RESERVE_BYTES = 512 << 20;

  /** The disk space that a byte of the quota needs, in percent, because cleaning lags behind. */
  private static final int DISK_PERCENT = 175;

  /** Each kind of queue is limited to the heap size divided by this value. */
  private static final int QUEUE_HEAP_DIVISOR = 32;

  private static final long QUEUE_BYTES_MIN = 2 << 20;

  private static final int LEASE_SECONDS_MIN = 2;
  private static final int LEASE_SECONDS_DEFAULT = 10;
  private static final int LEASE_SECONDS_MAX = 600;

  /** The default settings for this JVM's heap. */
  public static final MemberSettings DEFAULT = forHeap(Runtime.getRuntime().maxMemory());

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if one component accepts commands that are too large for the
   *     next, or the lease TTL is out of range
   */
  public MemberSettings {
    if (leaseSeconds < LEASE_SECONDS_MIN || leaseSeconds > LEASE_SECONDS_MAX) {
      throw new IllegalArgumentException(
          "leaseSeconds is %d; it must be from %d to %d"
              .formatted(leaseSeconds, LEASE_SECONDS_MIN, LEASE_SECONDS_MAX));
    }
    atMost(
        "commandBytesMax of the store",
        store.commandBytesMax(),
        "commandBytesMax of the consensus settings",
        consensus.commandBytesMax());
    atMost(
        "commandBytesMax of the consensus settings",
        consensus.commandBytesMax(),
        "recordBytesMax of the log",
        log.recordBytesMax());
    atMost(
        "commandBytesMax of the consensus settings",
        consensus.commandBytesMax(),
        "messageBytesMax of the transport",
        net.sizes().messageBytesMax());
  }

  /**
   * Returns the default settings for a heap of the given size. The memory limits scale with the
   * heap and reach their maximums between 4 and 8 GiB.
   */
  public static MemberSettings forHeap(long heapBytes) {
    long waitingBytes = Math.max(heapBytes / QUEUE_HEAP_DIVISOR, QUEUE_BYTES_MIN);
    long cacheBytes = Math.max(waitingBytes / arrayInflation(heapBytes), QUEUE_BYTES_MIN);
    NodeLimits.Queues queues = NodeLimits.DEFAULT.queues();
    LogSettings log = LogSettings.DEFAULT;
    SessionLimits sessions = SessionLimits.DEFAULT;
    return new MemberSettings(
        Settings.DEFAULT.limitedTo(waitingBytes, cacheBytes),
        NodeLimits.DEFAULT.withQueueBytes(
            Math.min(queues.proposalBytesMax(), waitingBytes),
            Math.min(queues.peerBytesMax(), 2 * waitingBytes)),
        log.withTailBytesMax(Math.min(log.tailBytesMax(), cacheBytes)),
        NetLimits.DEFAULT,
        SnapshotLimits.DEFAULT.limitedTo(waitingBytes / arrayInflation(heapBytes)),
        StoreLimits.DEFAULT
            .withHistoryBytesMax(Math.min(StoreLimits.DEFAULT.historyBytesMax(), 2 * waitingBytes))
            .withMemoryQuotaBytes(
                Math.min(
                    StoreLimits.DEFAULT.memoryQuotaBytes(), heapBytes / MEMORY_QUOTA_HEAP_DIVISOR)),
        StoreMemory.ofLibrary(heapBytes),
        AutoCompaction.DEFAULT,
        ScrubLimits.DEFAULT,
        sessions.withBytesMax(Math.min(sessions.bytesMax(), 2 * waitingBytes)),
        LEASE_SECONDS_DEFAULT,
        InstantSource.system());
  }

  /**
   * Returns the worst-case ratio of a log entry's heap usage to its length. ZGC allocates 2 MiB for
   * an array that is too large for its medium pages, whose size depends on the heap; G1 at most
   * doubles an array.
   */
  private static int arrayInflation(long heapBytes) {
    return heapBytes < 128 << 20 ? 8 : heapBytes < 256 << 20 ? 4 : 2;
  }

  /**
   * Returns the largest quota for a volume, in whole MiB. It ignores the used space, so that it
   * does not change when the disk fills up.
   */
  public static long quotaBytesMax(Volume volume) {
    long bytes = volume.totalBytes() - Math.min(DISK_RESERVE_BYTES, volume.totalBytes() / 2);
    long mebibytes = (bytes >> 20) * 100 / DISK_PERCENT;
    return Math.clamp(mebibytes, 1, StoreLimits.STORE_BYTES_MAX >> 20) << 20;
  }

  /**
   * Returns the given quota if the volume can hold it, or else the largest that it can hold.
   *
   * @param option the name of the setting, for messages
   * @param rejects whether a member that has no data yet rejects a quota that is too large
   * @param warn receives a warning if the quota is lowered
   * @throws IllegalArgumentException if the quota is rejected
   */
  public static long fitQuota(
      long bytes, Volume volume, String option, boolean rejects, Consumer<String> warn) {
    long most = quotaBytesMax(volume);
    if (bytes <= most) {
      return bytes;
    }
    String problem =
        ("%s is %d, but the data directory's volume of %,d MiB can hold a quota of only %d (%,d"
                + " MiB); lower the quota or enlarge the volume, and restart")
            .formatted(option, bytes, volume.totalBytes() >> 20, most, most >> 20);
    if (rejects && !volume.hasMember()) {
      throw new IllegalArgumentException(problem);
    }
    warn.accept(problem + ". Until then, this member enforces the lower quota");
    return most;
  }

  /**
   * Checks that the store of an embedded member fits in the heap. The queues need a quarter of it,
   * and stop growing at 1 GiB.
   *
   * @throws IllegalStateException if it does not
   */
  public void checkStoreFits(long heapBytes) {
    long needed = memory.heapBytes(store.memoryQuotaBytes());
    long available = heapBytes - Math.min(heapBytes / 4, 1L << 30);
    if (needed > available) {
      throw new IllegalStateException(
          ("storeMemoryBytes, storeCacheBytes and memoryQuotaBytes need up to %,d MiB, but a heap"
                  + " of %,d MiB leaves %,d MiB; lower them or increase the heap size with -Xmx")
              .formatted(needed >> 20, heapBytes >> 20, available >> 20));
    }
  }

  /**
   * Returns a copy with the given maximum command size, and raises every limit that depends on it.
   *
   * @param bytes 64 bytes to 32 MiB; the same on all members
   */
  public MemberSettings withCommandBytes(int bytes) {
    Check.range("commandBytesMax", bytes, StoreLimits.COMMAND_BYTES_MIN, 32 << 20);
    // Leave space for the headers around a command.
    int room = bytes + (64 << 10);
    NodeLimits.Queues queues = node.queues();
    NetLimits.Sizes sizes = net.sizes();
    return with()
        .consensus(
            consensus.withCommandBytes(
                Math.max(consensus.commandBytesMax(), bytes),
                Math.max(consensus.uncommittedBytesMax(), room)))
        .node(
            node.withQueueBytes(
                Math.max(queues.proposalBytesMax(), 2L * room),
                Math.max(queues.peerBytesMax(), 2L * room)))
        .log(
            log.withSizes(
                Math.max(log.segmentBytes(), 4 * Integer.highestOneBit(room)),
                Math.max(log.recordBytesMax(), room)))
        .net(
            net.withMessageBytes(
                Math.max(sizes.messageBytesMax(), 2 * room),
                Math.max(sizes.bulkBytesMax(), 4L * room)))
        .store(store.withCommandBytesMax(bytes))
        .build();
  }

  private static void atMost(String name, int value, String bound, int boundValue) {
    if (value > boundValue) {
      throw new IllegalArgumentException(
          name + " is " + value + "; it must not exceed " + bound + ", which is " + boundValue);
    }
  }
}
