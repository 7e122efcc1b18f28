package dev.balsa.node.requests;

import dev.balsa.node.RequestException;
import dev.balsa.node.turns.Request.Query;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Linearizable reads that are waiting for their read index to be applied (dissertation §6.4).
 * Thread-safe.
 */
public final class WaitingReads {
  private record Batch(long readIndex, List<Query<?>> queries) {}

  private final PriorityQueue<Batch> batches =
      new PriorityQueue<>(Comparator.comparingLong(Batch::readIndex));

  /** The lowest pending read index, which lets most applies skip the lock. */
  private volatile long lowestIndex = Long.MAX_VALUE;

  /** Adds reads that may run once the given index is applied. */
  public synchronized void add(long readIndex, List<Query<?>> queries) {
    batches.add(new Batch(readIndex, queries));
    noteLowest();
  }

  private void noteLowest() {
    Batch lowest = batches.peek();
    lowestIndex = lowest == null ? Long.MAX_VALUE : lowest.readIndex();
  }

  /** Removes and returns the reads that may run now, in index order. */
  public List<Query<?>> take(long appliedIndex) {
    if (appliedIndex < lowestIndex) {
      return List.of();
    }
    List<Query<?>> ready = new ArrayList<>();
    synchronized (this) {
      for (Batch batch = batches.peek();
          batch != null && batch.readIndex() <= appliedIndex;
          batch = batches.peek()) {
        batches.remove();
        ready.addAll(batch.queries());
      }
      noteLowest();
    }
    return ready;
  }

  /** Returns whether no reads are waiting. */
  public boolean isEmpty() {
    return lowestIndex == Long.MAX_VALUE;
  }

  /** Fails the reads whose deadlines have passed. */
  public void expire(long nowNanos, RequestException cause) {
    List<Query<?>> expired = new ArrayList<>();
    synchronized (this) {
      for (Iterator<Batch> all = batches.iterator(); all.hasNext(); ) {
        int left = 0;
        for (Query<?> query : all.next().queries()) {
          if (query.deadlineNanos() <= nowNanos) {
            expired.add(query);
          } else {
            left++;
          }
        }
        if (left == 0) {
          all.remove();
        }
      }
      noteLowest();
    }
    expired.forEach(query -> query.fail(cause));
  }

  /** Fails all reads. */
  public void failAll(RequestException cause) {
    expire(Long.MAX_VALUE, cause);
  }
}
