package dev.balsa.node.driver;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.Event;
import dev.balsa.node.NodeSettings;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * The batches of commands, local or forwarded, that wait on the leader until its log has room for
 * them. The core would reject a batch that exceeds its limit on uncommitted bytes, although the
 * next commit usually frees enough. Held batches leave in order of arrival, so that neither a
 * member nor a large batch starves. Confined to the consensus loop.
 */
final class HeldProposals {
  private record Held(Event.Propose event, long bytes, long untilNanos) {}

  /** A batch that was passed to the core and has been neither rejected nor committed. */
  private record Uncommitted(long bytes, int commands, long lastIndex) {}

  private final long bytesMax;
  private final long holdNanos;
  private final Queue<Held> held = new ArrayDeque<>();
  private final Map<Long, Uncommitted> uncommitted = new LinkedHashMap<>();
  private long heldBytes;
  private long uncommittedBytes;

  HeldProposals(NodeSettings settings) {
    bytesMax = settings.consensus().uncommittedBytesMax();
    // Early enough that the client gets the core's rejection instead of an unknown outcome.
    holdNanos = settings.limits().timeouts().requestTimeoutMillis() * 1_000_000L / 2;
  }

  /** Adds a batch. If too many bytes are held, it is added to {@code events} instead. */
  void add(long nowNanos, Event.Propose event, List<Event> events) {
    long bytes = 0;
    for (Bytes command : event.commands()) {
      bytes += Entry.OVERHEAD_BYTES + command.length();
    }
    Held batch = new Held(event, bytes, nowNanos + holdNanos);
    if (heldBytes + bytes > bytesMax) {
      pass(batch, events);
    } else {
      held.add(batch);
      heldBytes += bytes;
    }
  }

  /**
   * Adds the batches that fit in the log, or have waited too long, to {@code events}.
   *
   * @param all whether to add every batch, because the core will reject it for another reason
   */
  void release(long nowNanos, boolean all, List<Event> events) {
    for (Held next = held.peek(); next != null; next = held.peek()) {
      boolean fits = uncommittedBytes == 0 || uncommittedBytes + next.bytes <= bytesMax;
      if (!all && !fits && nowNanos < next.untilNanos) {
        return;
      }
      held.remove();
      heldBytes -= next.bytes;
      pass(next, events);
    }
  }

  private void pass(Held batch, List<Event> events) {
    events.add(batch.event);
    uncommitted.put(
        batch.event.id(),
        new Uncommitted(batch.bytes, batch.event.commands().size(), Long.MAX_VALUE));
    uncommittedBytes += batch.bytes;
  }

  /** Called when the core has appended the batch with the given ID, if it is one. */
  void appended(long id, long firstIndex) {
    uncommitted.computeIfPresent(
        id,
        (same, batch) ->
            new Uncommitted(batch.bytes, batch.commands, firstIndex + batch.commands - 1));
  }

  /** Called when the core has rejected the batch with the given ID, if it is one. */
  void rejected(long id) {
    Uncommitted batch = uncommitted.remove(id);
    if (batch != null) {
      uncommittedBytes -= batch.bytes;
    }
  }

  /** Called when the commit index advances. */
  void committed(long index) {
    for (Iterator<Uncommitted> oldest = uncommitted.values().iterator(); oldest.hasNext(); ) {
      Uncommitted batch = oldest.next();
      if (batch.lastIndex > index) {
        return;
      }
      oldest.remove();
      uncommittedBytes -= batch.bytes;
    }
  }

  /** Called when this member's role changes. A leader counts only entries of the current term. */
  void roleChanged() {
    uncommitted.clear();
    uncommittedBytes = 0;
  }
}
