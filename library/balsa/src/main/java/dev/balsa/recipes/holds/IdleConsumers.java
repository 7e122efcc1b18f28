package dev.balsa.recipes.holds;

import dev.balsa.core.Bytes;
import dev.balsa.member.Signal;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The threads of a member that wait at empty queues. Only the first one of each queue asks for a
 * new element, so a put costs one request of each member, not of each thread. Safe for use by many
 * threads.
 */
public final class IdleConsumers {
  private final Map<Bytes, ArrayDeque<Signal>> waiting = new HashMap<>();

  synchronized void add(Bytes queue, Signal consumer) {
    waiting.computeIfAbsent(queue, first -> new ArrayDeque<>()).add(consumer);
  }

  synchronized boolean isFirst(Bytes queue, Signal consumer) {
    return Objects.requireNonNull(waiting.get(queue)).getFirst().equals(consumer);
  }

  /** Also wakes the consumer that is first afterwards. */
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
