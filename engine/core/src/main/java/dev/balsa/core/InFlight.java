package dev.balsa.core;

/** The messages with entries that one follower has not yet acknowledged. */
final class InFlight {
  /**
   * The maximum number of messages. For a slow follower, this produces larger batches instead of
   * more messages.
   */
  static final int MESSAGES_MAX = 256;

  private final long bytesMax;
  private final LongQueue lastIndexes = new LongQueue();
  private final LongQueue sizes = new LongQueue();
  private long bytes;

  InFlight(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  boolean isFull() {
    return bytes >= bytesMax || lastIndexes.size() >= MESSAGES_MAX;
  }

  boolean isEmpty() {
    return lastIndexes.isEmpty();
  }

  void add(long lastIndex, long sizeBytes) {
    lastIndexes.add(lastIndex);
    sizes.add(sizeBytes);
    bytes += sizeBytes;
  }

  void removeThrough(long index) {
    while (!isEmpty() && lastIndexes.first() <= index) {
      lastIndexes.removeFirst();
      bytes -= sizes.removeFirst();
    }
  }

  void clear() {
    lastIndexes.clear();
    sizes.clear();
    bytes = 0;
  }
}
