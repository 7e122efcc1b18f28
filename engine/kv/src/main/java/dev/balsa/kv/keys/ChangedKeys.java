package dev.balsa.kv.keys;

import dev.balsa.core.Bytes;
import dev.balsa.kv.history.History;
import dev.balsa.kv.history.NetChange;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.table.Table;
import dev.balsa.kv.table.TableName;
import dev.balsa.kv.table.TableSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Returns the keys of a range that have changed since a revision, in order, each with the pair that
 * it had then. It merges the version tables and the history in memory, and returns the same
 * sequence however the changes are divided among them. Not thread-safe.
 */
public final class ChangedKeys extends LookaheadIterator<NetChange> {
  /** The next change of a source. A source with a higher position has later changes. */
  private record Head(NetChange change, int position) {}

  private static final Comparator<Head> ORDER =
      Comparator.<Head, Bytes>comparing(head -> head.change.key()).thenComparingInt(Head::position);

  private final List<Iterator<NetChange>> sources = new ArrayList<>();
  private final PriorityQueue<Head> heads = new PriorityQueue<>(ORDER);

  /** Starts at the first key of a range. The revision must not be compacted. */
  public ChangedKeys(TableSet tables, History history, long revision, KeyRange keys) {
    for (Table table : tables.of(TableName.Kind.VERSIONS)) {
      if (table.name().last() > revision) {
        sources.add(new VersionIterator(table, revision, keys));
      }
    }
    sources.addAll(history.netChangesInMemory(revision, keys));
    for (int position = 0; position < sources.size(); position++) {
      refill(position);
    }
  }

  @Override
  protected @Nullable NetChange advance() {
    NetChange net = null;
    while (!heads.isEmpty() && (net == null || net.key().equals(heads.element().change.key()))) {
      Head head = heads.remove();
      net = net == null ? head.change : net.then(head.change);
      refill(head.position);
    }
    return net;
  }

  private void refill(int position) {
    Iterator<NetChange> source = sources.get(position);
    if (source.hasNext()) {
      heads.add(new Head(source.next(), position));
    }
  }
}
