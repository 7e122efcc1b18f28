package dev.balsa.node.driver;

import dev.balsa.node.RequestException;
import dev.balsa.node.agents.NodeRequest.Query;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Linearizable reads that are waiting for their read index to be applied (dissertation §6.4), or
 * for an entry of a later term, which shows that nothing more can commit in theirs
 * (docs/design/consensus.md#linearizable-reads). Thread-safe.
 */
final class WaitingReads {
  private record Batch(long readIndex, long term, List<Query<?>> queries) {}

  private final PriorityQueue<Batch> batches =
      new PriorityQueue<>(Comparator.comparingLong(Batch::readIndex));

  /** The lowest pending read index, which lets most applies skip the lock. */
  private volatile long lowestIndex = Long.MAX_VALUE;

  /** At most the lowest pending term. */
  private volatile long lowestTerm = Long.MAX_VALUE;

  /** Adds reads that the leader of the given term has confirmed. */
  synchronized void add(long readIndex, long term, List<Query<?>> queries) {
    batches.add(new Batch(readIndex, term, queries));
    lowestTerm = Math.min(lowestTerm, term);
    noteLowest();
  }

  private void noteLowest() {
    Batch lowest = batches.peek();
    lowestIndex = lowest == null ? Long.MAX_VALUE : lowest.readIndex();
  }

  /** Removes and returns the reads that may run after the given entry is applied. */
  List<Query<?>> take(long appliedIndex, long appliedTerm) {
    if (appliedIndex < lowestIndex && appliedTerm <= lowestTerm) {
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
      if (appliedTerm > lowestTerm) {
        for (Iterator<Batch> all = batches.iterator(); all.hasNext(); ) {
          Batch batch = all.next();
          if (batch.term() < appliedTerm) {
            all.remove();
            ready.addAll(batch.queries());
          }
        }
        lowestTerm = appliedTerm;
      }
      noteLowest();
    }
    return Collections.unmodifiableList(ready);
  }

  /** Fails the reads whose deadlines have passed. */
  void expire(long nowNanos, RequestException cause) {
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

  boolean isEmpty() {
    return lowestIndex == Long.MAX_VALUE;
  }

  /** Fails all reads. */
  void failAll(RequestException cause) {
    expire(Long.MAX_VALUE, cause);
  }
}
