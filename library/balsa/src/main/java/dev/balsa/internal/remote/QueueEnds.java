package dev.balsa.internal.remote;

import dev.balsa.core.Bytes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys that this client last saw at one end of each long queue, by prefix. etcd visits every
 * key of a range even if a read has a limit, so the next read covers only the keys nearby, and is
 * repeated for the whole queue if it finds nothing. Thread-safe.
 */
final class QueueEnds {
  /** Visiting fewer keys costs less than a second read. */
  private static final int LONG_QUEUE_KEYS = 256;

  private static final int QUEUES_MAX = 1024;

  private final Map<Bytes, Bytes> ends = new ConcurrentHashMap<>();

  @Nullable Bytes get(Bytes prefix) {
    return ends.get(prefix);
  }

  /** Records an end, if the queue is known to be long or a read has visited many of its keys. */
  void record(Bytes prefix, Bytes end, long visitedKeys) {
    if (ends.replace(prefix, end) == null && visitedKeys >= LONG_QUEUE_KEYS) {
      if (ends.size() >= QUEUES_MAX) {
        ends.clear();
      }
      ends.put(prefix, end);
    }
  }

  void forget(Bytes prefix) {
    ends.remove(prefix);
  }
}
