package dev.balsa.net.tcp;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Passes messages from many threads to one, in batches. Thread-safe; concurrent calls to {@link
 * #drain} return disjoint messages, with no ordering between the calls.
 */
final class Outbox {
  /*
   * An intrusive stack that is only ever emptied as a whole. Only a push onto an empty stack
   * triggers a wakeup, so each batch costs one wakeup regardless of its size. There is no ABA
   * problem: a push links to the head that it replaces, and a drain removes everything.
   */

  private final AtomicReference<@Nullable Outgoing> head = new AtomicReference<>();

  /** Adds a message and returns whether the consumer must be woken. */
  public boolean push(Outgoing message) {
    while (true) {
      Outgoing before = head.get();
      message.next = before;
      if (head.compareAndSet(before, message)) {
        return before == null;
      }
    }
  }

  /**
   * Removes and returns all messages, linked by {@code next} in push order, or null if there are
   * none.
   */
  @Nullable Outgoing drain() {
    Outgoing newestFirst = head.getAndSet(null);
    Outgoing oldestFirst = null;
    while (newestFirst != null) {
      Outgoing older = newestFirst.next;
      newestFirst.next = oldestFirst;
      oldestFirst = newestFirst;
      newestFirst = older;
    }
    return oldestFirst;
  }

  /**
   * Passes each message to its peer. Must be called on the event loop, unless the peers are closed,
   * in which case they only release the reserved capacity.
   */
  public void deliver() {
    for (Outgoing next = drain(); next != null; ) {
      Outgoing after = next.next;
      next.next = null;
      next.peer.add(next);
      next = after;
    }
  }
}
