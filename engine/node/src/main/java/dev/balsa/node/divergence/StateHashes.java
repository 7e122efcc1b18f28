package dev.balsa.node.divergence;

import dev.balsa.node.StateHash;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The newest hashes of this member's state. Safe for use by many threads. */
public final class StateHashes {
  /** Number of stored hashes. */
  static final int KEPT = 16;

  private final ArrayDeque<StateHash> newest = new ArrayDeque<>();

  /** Creates an empty list. */
  public StateHashes() {}

  /** Adds a hash with a higher index than all before. */
  synchronized void add(StateHash hash) {
    if (newest.size() == KEPT) {
      newest.removeFirst();
    }
    newest.addLast(hash);
  }

  /** Removes all hashes, because a snapshot replaced the state. */
  synchronized void clear() {
    newest.clear();
  }

  /** All stored hashes, by ascending index. */
  synchronized List<StateHash> all() {
    return List.copyOf(newest);
  }

  /** The hash at an index, or null if it is not stored. */
  synchronized @Nullable Long at(long index) {
    for (StateHash each : newest) {
      if (each.index() == index) {
        return each.hash();
      }
    }
    return null;
  }
}
