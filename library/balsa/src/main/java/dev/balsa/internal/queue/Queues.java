package dev.balsa.internal.queue;

import dev.balsa.core.Bytes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The state that all queues of an instance share. Thread-safe. */
public final class Queues {
  final Map<Bytes, IdleConsumers> idleConsumers = new ConcurrentHashMap<>();

  /** The number of threads that are removing an element, for each queue that has any. */
  final Map<Bytes, Integer> takers = new ConcurrentHashMap<>();

  /** Orders the elements that this instance has delayed. */
  final AtomicLong delayedElements = new AtomicLong();
}
