package dev.balsa.kv.keys;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.table.Table;
import dev.balsa.kv.tree.Tree;
import java.util.function.LongFunction;

/**
 * Finds the key with a given rank in a {@link KeyIndex}, without reading the deleted keys before
 * it. That key is the greatest one in any layer whose rank in the entire index is not higher,
 * because it counts toward the rank of every greater key.
 */
final class RankSearch {
  private final KeyIndex index;
  private final long rank;

  /** The greatest key so far whose rank is not too high. */
  private Bytes best;

  private RankSearch(KeyIndex index, long rank, Bytes from) {
    this.index = index;
    this.rank = rank;
    this.best = from;
  }

  static Bytes keyAt(KeyIndex index, long rank, KeyRange range) {
    RankSearch search = new RankSearch(index, rank, range.from());
    // The head of a queue is close to its previous position.
    Bytes hint = index.tables().searchHint;
    if (range.contains(hint)) {
      search.accept(hint);
    }
    Bytes to = range.to();
    Tree written = index.inMemory();
    search.layer(
        written.rank(search.best),
        to == null ? written.size() : written.rank(to),
        position -> written.at((int) position).copyOfKey());
    for (Table table : index.tables().newestFirst()) {
      search.layer(
          table.countBefore(search.best),
          to == null ? table.count() : table.countBefore(to),
          position -> table.cursorAt(position).key());
    }
    index.tables().searchHint = search.best;
    return search.best;
  }

  /** Searches exponentially from the start, after trying the end: results are usually near one. */
  private void layer(long from, long to, LongFunction<Bytes> keyAt) {
    if (from >= to || accept(keyAt.apply(to - 1))) {
      return;
    }
    long low = from;
    long high = to - 1;
    for (long step = 0; low < high; step = Math.min(2 * step + 1, to)) {
      long probe = low + Math.min(step, (high - low) / 2);
      if (accept(keyAt.apply(probe))) {
        low = probe + 1;
      } else {
        high = probe;
      }
    }
  }

  private boolean accept(Bytes key) {
    boolean accepted = index.rank(key) <= rank;
    if (accepted) {
      best = key;
    }
    return accepted;
  }
}
