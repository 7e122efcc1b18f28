package dev.balsa.node.divergence;

import dev.balsa.node.StateHash;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The most recent hashes of this member's state. Thread-safe. */
public final class StateHashes {
  /** The number of hashes retained. */
  static final int KEPT = 16;

  private final ArrayDeque<StateHash> newest = new ArrayDeque<>();

  /** Creates an empty list. */
  public StateHashes() {}

  /** Adds a hash, whose index must be higher than all previous ones. */
  synchronized void add(StateHash hash) {
    if (newest.size() == KEPT) {
      newest.removeFirst();
    }
    newest.addLast(hash);
  }

  /** Removes all hashes after a snapshot is restored. */
  synchronized void clear() {
    newest.clear();
  }

  /** Returns all stored hashes in ascending index order. */
  synchronized List<StateHash> all() {
    return List.copyOf(newest);
  }

  /** Returns the hash with the highest index, or null if there is none. */
  public synchronized @Nullable StateHash latest() {
    return newest.peekLast();
  }

  /** Returns the hash at the given index, or null if it is not stored. */
  synchronized @Nullable Long at(long index) {
    for (StateHash each : newest) {
      if (each.index() == index) {
        return each.hash();
      }
    }
    return null;
  }
}
