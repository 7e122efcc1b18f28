package dev.balsa.kv;

import dev.balsa.kv.requests.CapacityExceededException;
import dev.balsa.kv.requests.QuotaRequest;

/**
 * The maximum store size that this member can hold. Unlike the quota, it is local and never affects
 * the result of a command: a member that cannot hold the result stops.
 *
 * @param quotaBytesMax the largest quota that fits in the heap
 * @param commandBytesMax the maximum command size
 */
record StoreCapacity(long quotaBytesMax, long commandBytesMax) {
  static final StoreCapacity UNLIMITED = new StoreCapacity(Long.MAX_VALUE / 2, 0);

  /**
   * Checks the size of a store with the given quota, which may be {@link QuotaRequest#NONE}.
   *
   * @throws CapacityExceededException if the member cannot hold the store
   */
  void check(long sizeBytes, long quotaBytes) {
    // A store can exceed its quota by less than half, because deletions add to the history.
    if (isOutgrown(quotaBytesMax, sizeBytes, quotaBytes)
        || sizeBytes - commandBytesMax > quotaBytesMax + quotaBytesMax / 2) {
      throw new CapacityExceededException(sizeBytes, quotaBytesMax);
    }
  }

  /** Returns whether both the store's size and its quota exceed the capacity. */
  static boolean isOutgrown(long capacityBytes, long sizeBytes, long quotaBytes) {
    return sizeBytes > capacityBytes
        && quotaBytes > capacityBytes
        && quotaBytes != QuotaRequest.NONE;
  }
}
