package dev.balsa.kv.keys;

import dev.balsa.core.Bytes;
import dev.balsa.kv.history.NetChange;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.Table;
import dev.balsa.kv.table.TableCursor;
import org.jspecify.annotations.Nullable;

/**
 * Returns how the changes after a revision in one version table have changed a range of keys. Each
 * changed key costs a few blocks at most, however many versions it has and however many other keys
 * the table holds. Not thread-safe.
 */
final class VersionIterator extends LookaheadIterator<NetChange> {
  /** The size of the entry keys of one changed key after which a search is cheaper than a scan. */
  private static final int SCANNED_BYTES_MAX = 2048;

  private final Table table;
  private final long revision;
  private final @Nullable Bytes end;
  private TableCursor cursor;

  VersionIterator(Table table, long revision, KeyRange keys) {
    Bytes to = keys.to();
    this.table = table;
    this.revision = revision;
    this.end = to == null ? null : VersionTables.before(to);
    this.cursor = table.cursor(VersionTables.before(keys.from()), revision + 1);
  }

  @Override
  protected @Nullable NetChange advance() {
    for (; !cursor.isAtEnd(); cursor.next()) {
      Bytes entryKey = cursor.key();
      if (end != null && entryKey.compareTo(end) >= 0) {
        break;
      }
      if (VersionTables.revision(entryKey) > revision) {
        return netChange(entryKey);
      }
    }
    return null;
  }

  /** Consumes the remaining versions of the key at the cursor. */
  private NetChange netChange(Bytes first) {
    Bytes key = VersionTables.changedKey(first);
    Bytes payload = cursor.payload();
    KeyValue before = payload.isEmpty() ? null : KeyTables.decode(key, payload);
    long pairs = before == null ? 0 : 1;
    int scannedBytes = 0;
    do {
      scannedBytes += first.length();
      if (scannedBytes > SCANNED_BYTES_MAX) {
        Bytes afterLast = VersionTables.entryKey(key, Long.MAX_VALUE, 0);
        pairs += table.weightBefore(afterLast) - cursor.weightBefore();
        cursor = table.cursor(afterLast, revision + 1);
      } else {
        pairs += cursor.weight();
        cursor.next();
      }
    } while (!cursor.isAtEnd() && VersionTables.haveSameChangedKey(first, cursor.key()));
    return new NetChange(key, before, pairs > 0);
  }
}
