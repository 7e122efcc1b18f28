package dev.balsa.kv.history;

import dev.balsa.kv.table.Table;
import dev.balsa.kv.table.TableCursor;
import dev.balsa.kv.table.TableSet;

/**
 * The part of a history that is in tables. A compaction changes only these numbers.
 *
 * @param lastRevision the revision through which the tables contain the history, or 0
 * @param compactRevision the history's compaction revision, which may be later
 * @param count the number of retained changes
 * @param sizeBytes the sum of their {@link Change#sizeBytes}
 */
record SpilledChanges(
    ChangeTables tables, long lastRevision, long compactRevision, long count, long sizeBytes) {

  SpilledChanges withTables(TableSet others) {
    return new SpilledChanges(
        new ChangeTables(others), lastRevision, compactRevision, count, sizeBytes);
  }

  ChangeCursor from(long revision, int sub) {
    ChangeCursor written =
        revision < compactRevision
            ? tables.forward(compactRevision, 0)
            : tables.forward(revision, sub);
    return () -> {
      Change change = written.next();
      return change != null && change.revision() == compactRevision ? change.compacted() : change;
    };
  }

  /** Reads the changes of the old and the new compaction revision, and none between them. */
  SpilledChanges compacted(long revision) {
    if (revision > lastRevision) {
      return new SpilledChanges(tables, lastRevision, revision, 0, 0);
    }
    long freedCount = 0;
    long freedBytes = compactedBytes(compactRevision) - compactedBytes(revision);
    for (TableSpan span : tables.from(compactRevision)) {
      if (span.first() > revision) {
        break;
      }
      freedCount += span.countFrom(compactRevision) - span.countFrom(revision);
      freedBytes += span.weightFrom(compactRevision + 1) - span.weightFrom(revision + 1);
    }
    return new SpilledChanges(
        tables, lastRevision, revision, count - freedCount, sizeBytes - freedBytes);
  }

  /** Returns the lowest revision through which the changes have a size of 1 to all bytes. */
  long revisionThatFrees(long bytes) {
    long left = bytes - compactedBytes(compactRevision);
    if (left <= 0) {
      return compactRevision;
    }
    for (TableSpan span : tables.from(compactRevision + 1)) {
      long weight = span.weightFrom(compactRevision + 1);
      if (left <= weight) {
        Table table = span.table();
        TableCursor entry = table.cursorAfterWeight(table.weight() - weight + left - 1);
        return ChangeCodec.revision(entry.key());
      }
      left -= weight;
    }
    throw new IllegalStateException("the change tables lack " + left + " bytes of the history");
  }

  /** Returns the size of a revision's changes after a compaction at that revision. */
  private long compactedBytes(long revision) {
    long bytes = 0;
    ChangeCursor changes = tables.forward(revision, 0);
    for (Change change = changes.next();
        change != null && change.revision() == revision;
        change = changes.next()) {
      bytes += change.compacted().sizeBytes();
    }
    return bytes;
  }
}
