package dev.balsa.kv.history;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.Table;
import dev.balsa.kv.table.TolerantScan;
import dev.balsa.kv.table.TolerantScan.Gap;
import dev.balsa.kv.table.TolerantScan.Row;
import dev.balsa.log.statefiles.CorruptFileException;
import dev.balsa.log.statefiles.DeletedFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A member's query for the entries of its change tables that it cannot read. Addresses are the same
 * on all members, so any of them can answer, whatever its tables are.
 *
 * <p>An answer covers a prefix of the range, and has every version there that the asking member
 * needs. A member that has discarded versions in a later compaction therefore answers only a query
 * for a single version that it has kept.
 *
 * @param from the inclusive start; an address, or a key that lies between two addresses
 * @param to the exclusive end
 * @param compactRevision the compaction revision of the asking member's durable snapshot
 */
public record ChangeRange(Bytes from, Bytes to, long compactRevision) {
  /**
   * The entries from the start of the range up to an exclusive end.
   *
   * @param compactRevision see {@link Table#compactRevision}
   */
  record Part(List<Row> rows, Bytes end, long compactRevision) {
    Bytes encode() {
      ByteWriter out = new ByteWriter(1024).bytes(end).varint(compactRevision).varint(rows.size());
      rows.forEach(
          row -> out.bytes(row.key()).varint(row.weight()).bytes(row.payload()).bytes(row.value()));
      return out.written();
    }
  }

  Bytes encode() {
    return new ByteWriter(48).bytes(from).bytes(to).varint(compactRevision).written();
  }

  /**
   * Answers another member's query.
   *
   * @param revision the revision of the store whose history this is
   * @param pairsInMemory the store's pairs, or at least those that are in no table
   * @param bytesMax the size after which the answer ends
   * @return an empty result if this member cannot read or has discarded the start of the range
   */
  public static Bytes answer(
      Bytes query, History history, long revision, Iterable<KeyValue> pairsInMemory, int bytesMax) {
    try {
      ByteReader in = new ByteReader("a query", query);
      ChangeRange range =
          new ChangeRange(in.bytes("from"), in.bytes("to"), in.varint("compactRevision"));
      Part part =
          range.firstRevision() > history.tablesRevision()
              ? range.fromMemory(history, revision, pairsInMemory, bytesMax)
              : range.fromTables(history, bytesMax);
      return range.isComplete(part) && part.end.compareTo(range.from) > 0
          ? part.encode()
          : Bytes.EMPTY;
    } catch (MalformedBytesException | CorruptFileException | DeletedFileException unavailable) {
      return Bytes.EMPTY;
    }
  }

  private long firstRevision() {
    return ChangeCodec.revision(Bytes.wrap(Arrays.copyOf(from.toArray(), Long.BYTES)));
  }

  /** Returns false if a part may lack versions that the asking member needs. */
  private boolean isComplete(Part part) {
    boolean isSingle = to.equals(Bytes.wrap(Arrays.copyOf(from.toArray(), from.length() + 1)));
    return part.compactRevision <= compactRevision || (isSingle && !part.rows.isEmpty());
  }

  private Part fromMemory(
      History history, long revision, Iterable<KeyValue> pairsInMemory, int bytesMax) {
    Stream<Change> versions =
        firstRevision() >= history.compactRevision()
            ? history.stream(firstRevision())
            : ChangeSpill.versionsInMemory(history, pairsInMemory).stream();
    Iterator<Row> rows =
        versions
            .dropWhile(
                change -> ChangeCodec.address(change.revision(), change.sub()).compareTo(from) < 0)
            .map(ChangeCodec::row)
            .iterator();
    return collect(
        () -> rows.hasNext() ? rows.next() : null, revision, history.compactRevision(), bytesMax);
  }

  private Part fromTables(History history, int bytesMax) {
    List<TableSpan> spans = history.tables().from(firstRevision());
    if (spans.isEmpty() || spans.getFirst().first() > firstRevision()) {
      // No version is needed between two tables.
      long last = spans.isEmpty() ? history.tablesRevision() : spans.getFirst().first() - 1;
      return collect(() -> null, last, history.compactRevision(), bytesMax);
    }
    Table table = spans.getFirst().table();
    return collect(
        new TolerantScan(table, from)::next,
        table.name().last(),
        table.compactRevision(),
        bytesMax);
  }

  private Part collect(
      Supplier<TolerantScan.@Nullable Item> items,
      long lastRevision,
      long itemsCompactedAt,
      int bytesMax) {
    long compactedAt = itemsCompactedAt < firstRevision() ? 0 : itemsCompactedAt;
    Bytes end = min(to, ChangeCodec.address(lastRevision + 1, 0));
    List<Row> rows = new ArrayList<>();
    long bytes = 0;
    for (TolerantScan.Item item = items.get(); item != null; item = items.get()) {
      if (!(item instanceof Row row)) {
        return new Part(rows, min(end, ((Gap) item).from()), compactedAt);
      }
      if (row.key().compareTo(end) >= 0 || bytes >= bytesMax) {
        return new Part(rows, min(end, row.key()), compactedAt);
      }
      rows.add(row);
      bytes += ChangeCodec.entryBytes(row.payload(), row.value().length());
    }
    return new Part(rows, end, compactedAt);
  }

  private static Bytes min(Bytes one, Bytes other) {
    return one.compareTo(other) <= 0 ? one : other;
  }

  /** Decodes an answer to this query, or returns null unless its addresses and values are valid. */
  @Nullable Part verify(Bytes answer) {
    try {
      ByteReader in = new ByteReader("a part of a table", answer);
      Part part = new Part(new ArrayList<>(), in.bytes("end"), in.varint("compactRevision"));
      for (long count = in.varint("count"); count > 0; count--) {
        Row row =
            new Row(
                in.bytes("address"), in.varint("weight"), in.bytes("payload"), in.bytes("value"));
        boolean isInOrder =
            part.rows.isEmpty()
                ? row.key().compareTo(from) >= 0
                : row.key().compareTo(part.rows.getLast().key()) > 0;
        if (!isInOrder || row.key().compareTo(part.end) >= 0 || !isIntact(row)) {
          return null;
        }
        part.rows.add(row);
      }
      in.end();
      return part.end.compareTo(from) > 0 && part.end.compareTo(to) <= 0 ? part : null;
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }

  private static boolean isIntact(Row row) {
    if (row.key().length() != Long.BYTES + Integer.BYTES) {
      return false;
    }
    KeyValue expected = ChangeCodec.read(row.key(), row.payload()).after();
    return expected == null
        ? row.value().length() == 0
        : row.value().length() == expected.valueLength()
            && expected.withValue(row.value()).valueCrc() == expected.valueCrc();
  }
}
