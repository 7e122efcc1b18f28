package dev.balsa.log.segments;

import java.nio.ByteBuffer;
import java.util.ArrayList;

/**
 * Keeps the direct buffers of written batches, because a new one must be zeroed and is freed only
 * by the garbage collector. Not thread-safe.
 */
final class BatchBuffers {
  /** Limits the search; more than the batches of one sync with the default settings. */
  static final int COUNT_MAX = 16;

  private final long bytesMax;

  /** The least recently used buffer is first. */
  private final ArrayList<ByteBuffer> kept = new ArrayList<>();

  private long keptBytes;

  /** Creates a pool that keeps buffers with a total capacity of at most {@code bytesMax}. */
  BatchBuffers(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Returns the smallest buffer that is large enough, with its limit set to the given size. */
  ByteBuffer take(int bytes) {
    int best = -1;
    for (int i = 0; i < kept.size(); i++) {
      int capacity = kept.get(i).capacity();
      if (capacity >= bytes && (best < 0 || capacity <= kept.get(best).capacity())) {
        best = i;
      }
    }
    return best < 0 ? ByteBuffer.allocateDirect(bytes) : remove(best).clear().limit(bytes);
  }

  /** Keeps a buffer that is no longer used, and drops the oldest ones that exceed the limits. */
  void recycle(ByteBuffer buffer) {
    kept.add(buffer);
    keptBytes += buffer.capacity();
    while (keptBytes > bytesMax || kept.size() > COUNT_MAX) {
      remove(0);
    }
  }

  private ByteBuffer remove(int index) {
    ByteBuffer buffer = kept.remove(index);
    keptBytes -= buffer.capacity();
    return buffer;
  }
}
