package dev.balsa.cli.server;

import dev.balsa.internal.member.MemberSettings;
import dev.balsa.internal.member.StoreMemory;
import dev.balsa.kv.StoreLimits;
import dev.balsa.server.config.ServerSettings;

/**
 * Divides the heap of a server, so that it suffices when every consumer is at its limit at the same
 * time. docs/server/limits.md has the table.
 *
 * @param heapBytes the maximum heap size
 * @param requestBytes the maximum size of a request
 */
record HeapPlan(long heapBytes, int requestBytes) {
  /** The smallest heap with which a server starts. */
  static final long HEAP_BYTES_MIN = 128 << 20;

  /** The memory quota for which the request size must leave room. */
  private static final long MEMORY_QUOTA_BYTES_MIN = 8 << 20;

  /** The heap that an idle server needs, including the collector's partly filled pages. */
  private static final long BASE_BYTES = 16 << 20;

  /** The clients' memory budget is the heap size divided by this value. */
  private static final int CLIENT_HEAP_DIVISOR = 4;

  private static final long MIB = 1 << 20;

  /** Returns the plan in which the request size is lowered until it leaves room for a store. */
  static HeapPlan fit(long heapBytes, int requestBytes) {
    HeapPlan plan = new HeapPlan(heapBytes, requestBytes);
    return requestBytes > 2 * MIB && plan.memoryQuotaBytes() < MEMORY_QUOTA_BYTES_MIN
        ? fit(heapBytes, Integer.highestOneBit(requestBytes - 1))
        : plan;
  }

  /** Returns the default memory quota, for which the other consumers leave room. */
  long memoryQuotaBytes() {
    return Math.min(
        Math.min(StoreLimits.DEFAULT.memoryQuotaBytes(), heapBytes / 4),
        StoreMemory.ofServer(heapBytes).memoryQuotaBytesMax(storeBytes()) / MIB * MIB);
  }

  /**
   * Checks that the store fits in its share of the heap.
   *
   * @throws IllegalArgumentException if it does not
   */
  void checkStoreFits(StoreMemory memory, long memoryQuotaBytes) {
    long needed = memory.heapBytes(memoryQuotaBytes);
    if (needed > storeBytes()) {
      throw new IllegalArgumentException(
          ("%s, %s and %s need up to %,d MiB, but a heap of %,d MiB leaves %,d MiB for the store;"
                  + " lower them, or set a larger -Xmx in BALSA_JAVA_OPTS")
              .formatted(
                  Flag.STORE_MEMORY_BYTES,
                  Flag.STORE_CACHE_BYTES,
                  Flag.QUOTA_MEMORY_BYTES,
                  Math.ceilDiv(needed, MIB),
                  heapBytes >> 20,
                  storeBytes() >> 20));
    }
  }

  private long storeBytes() {
    return heapBytes - heapBytes / CLIENT_HEAP_DIVISOR - BASE_BYTES - queueBytes();
  }

  /** Returns the memory for commands on their way to the store, and for session results. */
  private long queueBytes() {
    MemberSettings settings = MemberSettings.forHeap(heapBytes).withCommandBytes(requestBytes);
    return settings.node().queues().proposalBytesMax()
        + settings.node().queues().peerBytesMax()
        + settings.consensus().uncommittedBytesMax()
        + Math.max(settings.consensus().recentBytesMax(), settings.log().tailBytesMax())
        + ServerSettings.forHeap(heapBytes).services().sessions().bytesMax()
        // One command is being received, and one is being applied.
        + 2L * requestBytes;
  }

  /**
   * Checks that a server can run with this heap.
   *
   * @throws IllegalArgumentException if the heap is too small
   */
  static void check(long heapBytes) {
    if (heapBytes < HEAP_BYTES_MIN) {
      throw new IllegalArgumentException(
          ("the maximum heap is %d MiB, but a server needs at least %d MiB; add memory, or set "
                  + "BALSA_JAVA_OPTS=-Xmx%<dm")
              .formatted(heapBytes >> 20, HEAP_BYTES_MIN >> 20));
    }
  }
}
