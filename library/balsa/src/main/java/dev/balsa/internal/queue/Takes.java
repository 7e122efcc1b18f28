package dev.balsa.internal.queue;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.HoldEndedException;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RejectedException.Reason;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.kv.requests.KeyValue;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Removes elements from a queue, but only after decoding them. Thread-safe. */
final class Takes<T> {
  /*
   * A single consumer finds the first element when it counts them, and deletes it with one
   * conditional write. Concurrent consumers would all find the same one, so they have the store
   * mark an element for each, which never conflicts but takes a second write. An element that
   * cannot be decoded is marked too, and then delayed like any failed delivery.
   */

  /** The number of takes after a conflict that assume further consumers. */
  private static final int CONTENDED_TAKES = 16;

  private final QueueConsumer consumer;
  private final Codec<T> codec;

  /** Only a hint, so an update may be lost. */
  private volatile int contendedTakes;

  Takes(QueueConsumer consumer, Codec<T> codec) {
    this.consumer = consumer;
    this.codec = codec;
  }

  /** Removes and returns the first available element, or null if the deadline passes. */
  @Nullable T take(Deadline deadline) throws InterruptedException {
    int remaining = contendedTakes;
    contendedTakes = Math.max(0, remaining - 1);
    return consumer.await(this::attempt, /* readsHead= */ remaining == 0, deadline);
  }

  /** Ignores the head if another thread of the instance is already competing for it. */
  private @Nullable T attempt(@Nullable KeyValue head) throws InterruptedException {
    Map<Bytes, Integer> takers = consumer.queues().takers;
    Bytes queue = consumer.keys().prefix();
    boolean isAlone = takers.merge(queue, 1, Integer::sum) == 1;
    try {
      return remove(isAlone ? head : null);
    } finally {
      takers.computeIfPresent(queue, (same, count) -> count == 1 ? null : count - 1);
    }
  }

  private @Nullable T remove(@Nullable KeyValue head) throws InterruptedException {
    if (consumer.context().state().isStopped()) {
      consumer.context().state().requireOpen();
    }
    T value = head == null ? null : KeyHandle.decodeOrNull(codec, head);
    if (head != null && value != null) {
      if (consumer.available().deleteHead(head)) {
        return value;
      }
      contendedTakes = CONTENDED_TAKES;
    }
    try {
      return takeMarked();
    } catch (RejectedException rejected) {
      if (rejected.reason() != Reason.NO_SPACE && rejected.reason() != Reason.CLOSED) {
        throw rejected;
      }
      return takeUnmarked();
    }
  }

  private @Nullable T takeMarked() throws InterruptedException {
    while (true) {
      ReceivedElement<T> delivery = mark();
      if (delivery == null) {
        return null;
      }
      try (delivery) {
        T value = delivery.value();
        try {
          delivery.done();
        } finally {
          delivery.abandon();
        }
        return value;
      } catch (HoldEndedException lost) {
        // The element has not been removed.
      }
    }
  }

  private @Nullable ReceivedElement<T> mark() throws InterruptedException {
    try {
      return consumer.mark(codec);
    } catch (UnknownOutcomeException unknown) {
      // At most a marker was written, which is deleted in the background.
      throw new RejectedException(
          Reason.UNAVAILABLE, "no element was removed; it is safe to retry", unknown);
    }
  }

  /** A full store or a closing instance may grant no lease, but must still be able to drain. */
  private @Nullable T takeUnmarked() {
    AvailableElements available = consumer.available();
    for (KeyValue first = available.first(); first != null; first = available.first()) {
      T value = KeyHandle.decode(codec, first);
      if (available.delete(first)) {
        return value;
      }
    }
    return null;
  }
}
