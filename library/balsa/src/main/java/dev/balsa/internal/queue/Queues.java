package dev.balsa.internal.queue;

import dev.balsa.core.Bytes;
import dev.balsa.internal.backend.Backend;
import dev.balsa.internal.threads.Signal;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The state that all queues of an instance share. Thread-safe. */
public final class Queues {
  final Map<Bytes, IdleConsumers> idleConsumers = new ConcurrentHashMap<>();

  /** The threads that are removing an element, for each queue that has any. */
  final Map<Bytes, Takers> takers = new ConcurrentHashMap<>();

  /** Orders the elements that this instance has delayed. */
  final AtomicLong delayedElements = new AtomicLong();

  /**
   * Adds a consumer to the idle ones of a queue. It replaces those whose watch has failed, because
   * the cause may be gone.
   */
  IdleConsumers join(Backend backend, QueueKeys keys, Signal consumer) {
    return idleConsumers.compute(
        keys.prefix(),
        (_, known) -> {
          IdleConsumers idle =
              known == null || known.hasFailed()
                  ? new IdleConsumers(backend, keys, idleConsumers)
                  : known;
          idle.add(consumer);
          return idle;
        });
  }
}
