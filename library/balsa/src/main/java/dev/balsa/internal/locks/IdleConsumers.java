package dev.balsa.internal.locks;

import dev.balsa.core.Bytes;
import dev.balsa.internal.threads.Signal;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The threads of a member that are waiting on empty queues. Only the first thread of each queue
 * requests a new element, so a put costs one request per member rather than per thread.
 * Thread-safe.
 */
public final class IdleConsumers {
  private final Map<Bytes, ArrayDeque<Signal>> waiting = new HashMap<>();

  synchronized void add(Bytes queue, Signal consumer) {
    waiting.computeIfAbsent(queue, first -> new ArrayDeque<>()).add(consumer);
  }

  synchronized boolean isFirst(Bytes queue, Signal consumer) {
    return Objects.requireNonNull(waiting.get(queue)).getFirst().equals(consumer);
  }

  /** Removes a consumer and wakes the one that is now first. */
  synchronized void remove(Bytes queue, Signal consumer) {
    ArrayDeque<Signal> consumers = Objects.requireNonNull(waiting.get(queue));
    consumers.remove(consumer);
    if (consumers.isEmpty()) {
      waiting.remove(queue);
    } else {
      consumers.getFirst().raise();
    }
  }
}
