package dev.balsa.kv.keys;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.Table;
import dev.balsa.kv.table.TableName;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.kv.table.TolerantScan;
import dev.balsa.kv.tree.Tree;
import dev.balsa.log.statefiles.CorruptFileException;
import dev.balsa.node.FileJob;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A persistent ordered map from keys to pairs, of which only the writes since the last spill are in
 * memory. Pairs that come from tables have {@linkplain KeyValue#hasValue no value}. Methods that
 * read throw the exceptions of {@link Table}. Immutable and thread-safe.
 */
public final class KeyIndex implements Iterable<KeyValue> {
  /** An index without keys or tables. */
  public static final KeyIndex EMPTY = of(Tree.EMPTY);

  private final KeyTables tables;

  /** The pairs that were written since the last spill. */
  private final Tree written;

  /** The pairs of the tables that were replaced or deleted since the last spill. */
  private final Tree hidden;

  private final long writes;
  private final long writtenBytes;

  private KeyIndex(KeyTables tables, Tree written, Tree hidden, long writes, long writtenBytes) {
    this.tables = tables;
    this.written = written;
    this.hidden = hidden;
    this.writes = writes;
    this.writtenBytes = writtenBytes;
  }

  /** Returns an index without tables. */
  public static KeyIndex of(Tree pairs) {
    return new KeyIndex(KeyTables.NONE, pairs, Tree.EMPTY, 0, 0);
  }

  /**
   * Returns an index over tables whose footers may be unreadable. Its {@link #size} reads them.
   *
   * @param oldestFirst all tables of one kind
   */
  public static KeyIndex ofDamaged(List<Table> oldestFirst) {
    return new KeyIndex(new KeyTables(oldestFirst, -1), Tree.EMPTY, Tree.EMPTY, 0, 0);
  }

  /**
   * Visits, in no particular order, every pair that is certain to be current.
   *
   * @param unreadable receives the ranges in which a table's entries cannot be read
   */
  public void scanReadable(Consumer<KeyValue> visitor, Consumer<KeyRange> unreadable) {
    KeyIndex.of(written).forEach(visitor);
    for (Table table : tables.newestFirst()) {
      TolerantScan scan = new TolerantScan(table, Bytes.EMPTY);
      for (TolerantScan.Item item = scan.next(); item != null; item = scan.next()) {
        if (item instanceof TolerantScan.Gap gap) {
          unreadable.accept(new KeyRange(gap.from(), gap.to()));
        } else if (item instanceof TolerantScan.Row row && !row.payload().isEmpty()) {
          KeyValue pair = KeyTables.decode(row.key(), row.payload());
          try {
            if (pair.equals(find(row.key()))) {
              visitor.accept(pair);
            }
          } catch (CorruptFileException newerEntryUnreadable) {
            // The scan of the newer table has reported the range.
          }
        }
      }
    }
  }

  /** Returns the number of keys, without I/O. */
  public long size() {
    return tables.size() + written.size() - hidden.size();
  }

  /** Returns the pair of a key, or null if the key is absent. */
  public @Nullable KeyValue find(Bytes key) {
    KeyValue pair = written.find(key);
    return pair != null || tables.isEmpty() || isHidden(key) ? pair : tables.find(key);
  }

  /** Returns the number of keys in a range, in logarithmic time. */
  public long count(KeyRange range) {
    if (range.isSingleKey()) {
      return find(range.from()) == null ? 0 : 1;
    }
    return range.isEmpty() ? 0 : rank(range.to()) - rank(range.from());
  }

  /**
   * Returns the subrange that contains the last {@code wanted} keys of a range, which must have at
   * least that many.
   */
  public KeyRange lastOf(KeyRange range, long wanted) {
    return new KeyRange(keyAt(rank(range.to()) - wanted, range), range.to());
  }

  /** Visits the pairs of a range in order, until the visitor returns false. */
  public void scan(KeyRange range, Predicate<KeyValue> visitor) {
    if (tables.isEmpty()) {
      written.scan(range, visitor);
    } else {
      Iterator<KeyValue> pairs = iterator(range);
      boolean more = true;
      while (more && pairs.hasNext()) {
        more = visitor.test(pairs.next());
      }
    }
  }

  /** Returns the pairs of a range in order. */
  public Iterator<KeyValue> iterator(KeyRange range) {
    if (!range.isSingleKey()) {
      return tables.isEmpty() ? written.iterator(range) : new KeyIterator(this, range);
    }
    KeyValue pair = find(range.from());
    return pair == null ? Collections.emptyIterator() : List.of(pair).iterator();
  }

  /** Returns all pairs in order. */
  @Override
  public Iterator<KeyValue> iterator() {
    return iterator(KeyRange.ALL);
  }

  /** Returns an index with a pair, given the key's current pair. Needs no I/O. */
  public KeyIndex with(@Nullable KeyValue current, KeyValue pair) {
    Tree after = written.with(pair);
    long bytes = pair.heapBytes() - (pair.hasValue() ? 0 : pair.valueLength());
    return current != null && after.size() > written.size()
        ? changed(after, hidden.with(current.unloaded()), bytes)
        : changed(after, hidden, bytes);
  }

  /** Returns an index without one of its current pairs. Needs no I/O. */
  public KeyIndex without(KeyValue current) {
    long bytes = current.heapBytes() - current.valueLength();
    return tables.isEmpty() || written.find(current.key()) != null
        ? changed(written.without(current.key()), hidden, bytes)
        : changed(written, hidden.with(current.unloaded()), bytes);
  }

  private KeyIndex changed(Tree newWritten, Tree newHidden, long bytes) {
    return new KeyIndex(tables, newWritten, newHidden, writes + 1, writtenBytes + bytes);
  }

  /** Returns the number of puts and deletions since the last spill or restore. */
  public long writes() {
    return writes;
  }

  /** Returns the memory that those writes allocated for pairs, in bytes. */
  public long writtenBytes() {
    return writtenBytes;
  }

  /** Returns the pairs that were written since the last spill. */
  public Tree inMemory() {
    return written;
  }

  /** Returns a job that writes the changes since the last spill as one table, if there are any. */
  public FileJob spill(TableName name, TableSettings settings) {
    return new KeySpill(written, hidden, name, settings);
  }

  /**
   * Returns this index over tables with the same contents as its current ones. Reads the footers of
   * the new tables.
   *
   * @param oldestFirst all tables of one kind
   */
  public KeyIndex withTables(List<Table> oldestFirst) {
    return new KeyIndex(new KeyTables(oldestFirst), written, hidden, writes, writtenBytes);
  }

  /**
   * Returns this index over the tables that an earlier version's {@link #spill} has completed. Only
   * the writes since that version remain in memory.
   */
  public KeyIndex afterSpill(KeyIndex spilled, List<Table> oldestFirst) {
    Tree[] newWritten = {Tree.EMPTY};
    Tree[] newHidden = {Tree.EMPTY};
    Tree.diff(
        spilled.written,
        written,
        (before, after) -> {
          newHidden[0] = before == null ? newHidden[0] : newHidden[0].with(before.unloaded());
          newWritten[0] = after == null ? newWritten[0] : newWritten[0].with(after);
        });
    // Between spills, keys are only added to the hidden ones.
    Tree.diff(
        spilled.hidden,
        hidden,
        (before, after) -> newHidden[0] = after == null ? newHidden[0] : newHidden[0].with(after));
    return new KeyIndex(
        new KeyTables(oldestFirst),
        newWritten[0],
        newHidden[0],
        writes - spilled.writes,
        writtenBytes - spilled.writtenBytes);
  }

  KeyTables tables() {
    return tables;
  }

  boolean isHidden(Bytes key) {
    return hidden.find(key) != null;
  }

  /** Returns the number of keys that are less than a key, or of all keys if it is null. */
  long rank(@Nullable Bytes key) {
    return key == null ? size() : tables.rank(key) + written.rank(key) - hidden.rank(key);
  }

  /** Returns the key that has a rank, which must be the rank of a key in the range. */
  Bytes keyAt(long rank, KeyRange range) {
    return tables.isEmpty() ? written.at((int) rank).key() : RankSearch.keyAt(this, rank, range);
  }
}
