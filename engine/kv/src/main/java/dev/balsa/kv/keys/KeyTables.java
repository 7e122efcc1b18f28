package dev.balsa.kv.keys;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.Table;
import dev.balsa.kv.table.TableCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The tables of a {@link KeyIndex}. The newest table that has a key determines its pair, and an
 * empty payload marks a deletion. An entry's weight is 1 if it creates the key, -1 if it deletes a
 * key of an older table, and otherwise 0, so the weights of all tables sum to the number of keys.
 * Thread-safe.
 */
final class KeyTables {
  static final KeyTables NONE = new KeyTables(List.of());

  private final List<Table> newestFirst;

  /** The number of keys, or -1 if the footers have not been read. */
  private final long size;

  /** Where the last {@link RankSearch} ended. It affects only the cost of the next one. */
  volatile Bytes searchHint = Bytes.EMPTY;

  KeyTables(List<Table> oldestFirst) {
    this(oldestFirst, oldestFirst.stream().mapToLong(Table::weight).sum());
  }

  KeyTables(List<Table> oldestFirst, long size) {
    this.newestFirst = List.copyOf(oldestFirst.reversed());
    this.size = size;
  }

  List<Table> newestFirst() {
    return newestFirst;
  }

  boolean isEmpty() {
    return newestFirst.isEmpty();
  }

  long size() {
    return size >= 0 ? size : newestFirst.stream().mapToLong(Table::weight).sum();
  }

  @Nullable KeyValue find(Bytes key) {
    for (Table table : newestFirst) {
      TableCursor entry = table.find(key);
      if (entry != null) {
        Bytes payload = entry.payload();
        return payload.isEmpty() ? null : decode(key, payload);
      }
    }
    return null;
  }

  long rank(Bytes key) {
    long rank = 0;
    for (Table table : newestFirst) {
      rank += table.weightBefore(key);
    }
    return rank;
  }

  static Bytes encode(KeyValue pair) {
    return new ByteWriter(40)
        .varint(pair.valueLength())
        .varint(Integer.toUnsignedLong(pair.valueCrc()))
        .varint(pair.createRevision())
        .varint(pair.modRevision() - pair.createRevision())
        .varint(pair.version())
        .varint(pair.lease())
        .varint(pair.sub())
        .written();
  }

  static KeyValue decode(Bytes key, Bytes payload) {
    ByteReader in = new ByteReader("an entry of a key table", payload);
    int valueLength = (int) in.varint("valueLength");
    int valueCrc = (int) in.varint("valueCrc");
    long createRevision = in.varint("createRevision");
    return KeyValue.unloaded(
        key,
        valueLength,
        valueCrc,
        createRevision,
        createRevision + in.varint("age"),
        in.varint("version"),
        in.varint("lease"),
        (int) in.varint("sub"));
  }
}
