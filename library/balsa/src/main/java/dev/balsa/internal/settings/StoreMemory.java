package dev.balsa.internal.settings;

import dev.balsa.core.Check;
import dev.balsa.kv.table.BlockCache;
import dev.balsa.kv.table.TableSettings;

/**
 * How much of its store a member keeps on the heap. No response depends on it, so members may
 * differ.
 *
 * @param memoryBytes see {@link TableSettings#memoryBytes}; 0 to {@link #UNLIMITED}
 * @param cacheBytes the size of the cache for tables; 0 to 2^40
 * @param spillBytes see {@link TableSettings#spillBytes}
 */
public record StoreMemory(long memoryBytes, long cacheBytes, long spillBytes) {
  /** The {@code memoryBytes} of a store that never creates tables. */
  public static final long UNLIMITED = 1L << 50;

  private static final long MIB = 1 << 20;

  /** The applier pauses when this many times {@code spillBytes} are in memory. */
  private static final int SPILLS_MAX = 3;

  /** One change is allowed for each KiB of {@code spillBytes}, so small changes also fit. */
  private static final int SPILL_BYTES_PER_CHANGE = 1024;

  /** Validates the sizes. */
  public StoreMemory {
    Check.range("storeMemoryBytes", memoryBytes, 0, UNLIMITED);
    Check.range("storeCacheBytes", cacheBytes, 0, 1L << 40);
    Check.range("spillBytes", spillBytes, SPILL_BYTES_PER_CHANGE, 1L << 40);
  }

  /** Returns the defaults of a member that is embedded in an application. */
  public static StoreMemory ofLibrary(long heapBytes) {
    return of(Math.min(256 * MIB, heapBytes / 8), heapBytes);
  }

  /** Returns the defaults of a server. */
  public static StoreMemory ofServer(long heapBytes) {
    return of(Math.min(32 * MIB, heapBytes / 32), heapBytes);
  }

  private static StoreMemory of(long memoryBytes, long heapBytes) {
    return new StoreMemory(
        memoryBytes, Math.min(32 * MIB, heapBytes / 32), Math.min(16 * MIB, heapBytes / 64));
  }

  public StoreMemory withMemoryBytes(long bytes) {
    return new StoreMemory(bytes, cacheBytes, spillBytes);
  }

  public StoreMemory withCacheBytes(long bytes) {
    return new StoreMemory(memoryBytes, bytes, spillBytes);
  }

  /**
   * Returns the most heap that the store needs with a memory quota. Without tables, a snapshot
   * retains its state while all of it may be overwritten. Leases, users and roles use at most half
   * of the memory quota, in addition to one write.
   */
  public long heapBytes(long memoryQuotaBytes) {
    return memoryBytes
        + Math.max(memoryBytes, SPILLS_MAX * spillBytes + cacheBytes)
        + memoryQuotaBytes * 3 / 2;
  }

  /** Returns the largest memory quota with which the store fits in the given part of the heap. */
  public long memoryQuotaBytesMax(long availableBytes) {
    return (availableBytes - heapBytes(0)) * 2 / 3;
  }

  /** Returns the settings of a store, with a new cache. */
  public TableSettings tableSettings() {
    return TableSettings.of(memoryBytes, new BlockCache(cacheBytes))
        .withSpillChanges(Math.toIntExact(spillBytes / SPILL_BYTES_PER_CHANGE))
        .withSpillBytes(spillBytes);
  }
}
