package dev.balsa.kv;

import dev.balsa.kv.requests.CapacityExceededException;
import dev.balsa.kv.requests.QuotaRequest;

/**
 * How large a store this member can hold. Unlike the quota it is local, so it never changes the
 * result of a command: a member that cannot hold the result stops.
 *
 * @param quotaBytesMax the largest quota that fits into the heap
 * @param commandBytesMax the longest command
 */
record StoreCapacity(long quotaBytesMax, long commandBytesMax) {
  static final StoreCapacity UNLIMITED = new StoreCapacity(Long.MAX_VALUE / 2, 0);

  /**
   * Checks the size of a store under a quota, which may be {@link QuotaRequest#NONE}.
   *
   * @throws CapacityExceededException if the member cannot hold it
   */
  void check(long sizeBytes, long quotaBytes) {
    // A store can exceed a quota that fits: deletions add to the history, by less than half.
    if (isOutgrown(quotaBytesMax, sizeBytes, quotaBytes)
        || sizeBytes - commandBytesMax > quotaBytesMax + quotaBytesMax / 2) {
      throw new CapacityExceededException(sizeBytes, quotaBytesMax);
    }
  }

  /** Returns whether a store has grown beyond a capacity under a quota that allows it to. */
  static boolean isOutgrown(long capacityBytes, long sizeBytes, long quotaBytes) {
    return sizeBytes > capacityBytes
        && quotaBytes > capacityBytes
        && quotaBytes != QuotaRequest.NONE;
  }
}
