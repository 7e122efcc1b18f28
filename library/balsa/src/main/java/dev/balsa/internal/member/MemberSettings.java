package dev.balsa.internal.member;

import dev.balsa.core.Check;
import dev.balsa.core.Settings;
import dev.balsa.kv.AutoCompaction;
import dev.balsa.kv.StoreLimits;
import dev.balsa.log.LogSettings;
import dev.balsa.net.NetLimits;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.ScrubLimits;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.sessions.SessionLimits;

/**
 * The timeouts and limits of a member, grouped by component. The defaults suit a local network.
 *
 * @param log the log settings; the member fills in the owner and the group
 * @param leaseSeconds the TTL of this member's lease, 2 to 600
 */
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
    int leaseSeconds) {
  /*
   * A stored byte uses one byte of heap, as counted by KeyValue.heapBytes, and two while a snapshot
   * is written or restored, because the snapshot's state stays in memory while all of it may be
   * overwritten. A store of a quarter of the heap may therefore need half of it. Each kind of queue
   * (entries, commands, messages, results) gets 1/32 of the heap, and at least 2 MiB.
   */

  /** The default store quota is the heap size divided by this value. */
  private static final int STORE_HEAP_DIVISOR = 4;

  /**
   * On a small heap, the quota is limited to the heap size divided by this value, so that snapshots
   * fit.
   */
  private static final int STORE_HEAP_DIVISOR_MIN = 3;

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
        log.withMemory(log.batchBytesMax(), Math.min(log.tailBytesMax(), cacheBytes)),
        NetLimits.DEFAULT,
        SnapshotLimits.DEFAULT.limitedTo(waitingBytes / arrayInflation(heapBytes)),
        StoreLimits.DEFAULT
            .withStoreBytes(
                Math.min(StoreLimits.DEFAULT.storeBytesMax(), heapBytes / STORE_HEAP_DIVISOR))
            .withHistoryBytes(Math.min(StoreLimits.DEFAULT.historyBytesMax(), 2 * waitingBytes))
            .withMemoryQuotaBytes(
                Math.min(StoreLimits.DEFAULT.memoryQuotaBytes(), heapBytes / STORE_HEAP_DIVISOR)),
        StoreMemory.ofLibrary(heapBytes),
        AutoCompaction.DEFAULT,
        ScrubLimits.DEFAULT,
        sessions.withBytes(Math.min(sessions.bytesMax(), 2 * waitingBytes)),
        LEASE_SECONDS_DEFAULT);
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
   * Returns the largest quota for a heap. The queues stop growing with the heap, so a large heap
   * must hold only two copies of the state and 1 GiB.
   */
  public static long quotaBytesMax(long heapBytes) {
    return Math.max(heapBytes / STORE_HEAP_DIVISOR_MIN, (heapBytes - (1L << 30)) / 2);
  }

  /**
   * Checks the quota of the store against a heap.
   *
   * @throws IllegalArgumentException if it is above {@link #quotaBytesMax}
   */
  public static void checkQuota(long storeBytesMax, long heapBytes) {
    long most = quotaBytesMax(heapBytes);
    if (storeBytesMax > most) {
      throw new IllegalArgumentException(
          "the store quota is %,d bytes, but a heap of %,d bytes can hold at most %,d; lower the quota"
                  .formatted(storeBytesMax, heapBytes, most)
              + " or increase the heap size with -Xmx");
    }
  }

  public MemberSettings with(Settings newConsensus) {
    return new MemberSettings(
        newConsensus,
        node,
        log,
        net,
        snapshots,
        store,
        memory,
        compaction,
        scrub,
        sessions,
        leaseSeconds);
  }

  public MemberSettings with(NodeLimits newNode) {
    return new MemberSettings(
        consensus,
        newNode,
        log,
        net,
        snapshots,
        store,
        memory,
        compaction,
        scrub,
        sessions,
        leaseSeconds);
  }

  public MemberSettings with(LogSettings newLog) {
    return new MemberSettings(
        consensus,
        node,
        newLog,
        net,
        snapshots,
        store,
        memory,
        compaction,
        scrub,
        sessions,
        leaseSeconds);
  }

  public MemberSettings with(NetLimits newNet) {
    return new MemberSettings(
        consensus,
        node,
        log,
        newNet,
        snapshots,
        store,
        memory,
        compaction,
        scrub,
        sessions,
        leaseSeconds);
  }

  public MemberSettings with(SnapshotLimits newSnapshots) {
    return new MemberSettings(
        consensus,
        node,
        log,
        net,
        newSnapshots,
        store,
        memory,
        compaction,
        scrub,
        sessions,
        leaseSeconds);
  }

  public MemberSettings with(StoreLimits newStore) {
    return new MemberSettings(
        consensus,
        node,
        log,
        net,
        snapshots,
        newStore,
        memory,
        compaction,
        scrub,
        sessions,
        leaseSeconds);
  }

  public MemberSettings with(StoreMemory newMemory) {
    return new MemberSettings(
        consensus,
        node,
        log,
        net,
        snapshots,
        store,
        newMemory,
        compaction,
        scrub,
        sessions,
        leaseSeconds);
  }

  public MemberSettings with(AutoCompaction newCompaction) {
    return new MemberSettings(
        consensus,
        node,
        log,
        net,
        snapshots,
        store,
        memory,
        newCompaction,
        scrub,
        sessions,
        leaseSeconds);
  }

  public MemberSettings with(ScrubLimits newScrub) {
    return new MemberSettings(
        consensus,
        node,
        log,
        net,
        snapshots,
        store,
        memory,
        compaction,
        newScrub,
        sessions,
        leaseSeconds);
  }

  public MemberSettings with(SessionLimits newSessions) {
    return new MemberSettings(
        consensus,
        node,
        log,
        net,
        snapshots,
        store,
        memory,
        compaction,
        scrub,
        newSessions,
        leaseSeconds);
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
    return new MemberSettings(
        consensus.withCommandBytes(
            Math.max(consensus.commandBytesMax(), bytes),
            Math.max(consensus.uncommittedBytesMax(), room)),
        node.withQueueBytes(
            Math.max(queues.proposalBytesMax(), 2L * room),
            Math.max(queues.peerBytesMax(), 2L * room)),
        log.withSizes(
            Math.max(log.segmentBytes(), 4 * Integer.highestOneBit(room)),
            Math.max(log.recordBytesMax(), room)),
        net.withMessageBytes(
            Math.max(sizes.messageBytesMax(), 2 * room), Math.max(sizes.bulkBytesMax(), 4L * room)),
        snapshots,
        store.withCommandBytes(bytes),
        memory,
        compaction,
        scrub,
        sessions,
        leaseSeconds);
  }

  public MemberSettings withLeaseSeconds(int seconds) {
    return new MemberSettings(
        consensus, node, log, net, snapshots, store, memory, compaction, scrub, sessions, seconds);
  }

  private static void atMost(String name, int value, String bound, int boundValue) {
    if (value > boundValue) {
      throw new IllegalArgumentException(
          name + " is " + value + "; it must not exceed " + bound + ", which is " + boundValue);
    }
  }
}
