package dev.balsa.kv.history;

import dev.balsa.kv.table.Table;
import dev.balsa.kv.table.TableCursor;

/**
 * The revisions that one change table serves.
 *
 * @param first the table's first revision, or a later one if it overlaps its predecessor
 */
record TableSpan(Table table, long first) {
  long last() {
    return table.name().last();
  }

  /** Returns a cursor at the span's first entry at or after an address. */
  TableCursor cursor(long revision, int sub) {
    return table.cursor(
        revision < first ? ChangeCodec.address(first, 0) : ChangeCodec.address(revision, sub));
  }

  /** Returns the number of the span's entries at and after a revision. */
  long countFrom(long revision) {
    long from = Math.max(first, revision);
    if (from > last()) {
      return 0;
    }
    return table.count()
        - (from == table.name().first() ? 0 : table.countBefore(ChangeCodec.address(from, 0)));
  }

  /** Returns the weight of the span's entries at and after a revision. */
  long weightFrom(long revision) {
    long from = Math.max(first, revision);
    if (from > last()) {
      return 0;
    }
    return table.weight()
        - (from == table.name().first() ? 0 : table.weightBefore(ChangeCodec.address(from, 0)));
  }

  /** Returns {@link Table#compactRevision}, or 0 if that compaction did not reach this span. */
  long compactRevision() {
    return table.compactRevision() < first ? 0 : table.compactRevision();
  }
}
