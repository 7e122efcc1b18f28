package dev.balsa.node.driver;

import dev.balsa.core.Bytes;
import dev.balsa.core.CoreStatus;
import dev.balsa.core.Entry;
import dev.balsa.core.Event;
import dev.balsa.core.RoleName;
import dev.balsa.node.NodeSettings;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Decides when a batch of commands, local or forwarded, may go to the leader's core, and holds it
 * until then. There are two rules:
 *
 * <ol>
 *   <li>A leader has one write in flight, until that is durable or committed. The commands that
 *       arrive in the meantime form the next write. Concurrent writes used more CPU time and were
 *       no faster.
 *   <li>A batch waits for room below the limit on uncommitted bytes. The core would reject it,
 *       although the next commit usually frees enough.
 * </ol>
 *
 * <p>Batches leave in order of arrival, so that neither a member nor a large batch starves.
 * Confined to the consensus loop.
 */
final class HeldProposals {
  private record Held(Event.Propose event, long bytes, long untilNanos) {}

  private final long bytesMax;
  private final long holdNanos;
  private final Queue<Held> held = new ArrayDeque<>();
  private long heldBytes;
  private boolean writeInFlight;

  /** The room that the core reported after its last turn, less the batches released since. */
  private long roomBytes;

  /** False if this member is not the leader or its disk is full, so that waiting would not help. */
  private boolean mayHold;

  HeldProposals(NodeSettings settings) {
    bytesMax = settings.consensus().uncommittedBytesMax();
    // Early enough that the client gets the core's rejection instead of an unknown outcome.
    holdNanos = settings.limits().timeouts().requestTimeoutMillis() * 1_000_000L / 2;
  }

  /** Holds a batch, or adds it to {@code events} if it may leave or too many bytes are held. */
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
    release(nowNanos, events);
  }

  /** Adds the batches that may leave, or have waited too long for room, to {@code events}. */
  void release(long nowNanos, List<Event> events) {
    for (Held next = held.peek(); next != null && !writeInFlight; next = held.peek()) {
      boolean fits = next.bytes <= roomBytes || roomBytes == bytesMax;
      if (mayHold && !fits && nowNanos < next.untilNanos) {
        return;
      }
      held.remove();
      heldBytes -= next.bytes;
      pass(next, events);
    }
  }

  private void pass(Held batch, List<Event> events) {
    events.add(batch.event);
    roomBytes -= batch.bytes;
  }

  /** Takes the state of the log from the core, which has handled every batch that was released. */
  void afterTurn(CoreStatus core) {
    roomBytes = bytesMax - core.uncommittedBytes();
    mayHold = core.role() == RoleName.LEADER && !core.diskFull();
    writeInFlight = mayHold && Math.max(core.durableIndex(), core.commitIndex()) < core.lastIndex();
  }

  /** Returns whether no batch can leave before the next turn, whatever its size. */
  boolean isWriteInFlight() {
    return writeInFlight;
  }
}
