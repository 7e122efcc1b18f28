package dev.balsa.kv.keys;

import dev.balsa.core.Bytes;
import dev.balsa.kv.table.Table;
import dev.balsa.kv.table.TableCursor;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads several key tables as if they were one. Not thread-safe. */
final class MergingCursor {
  /** A key with its newest payload and the sum of its weights. */
  record Entry(Bytes key, long weight, Bytes payload) {
    boolean isDeletion() {
      return payload.isEmpty();
    }
  }

  private final TableCursor[] cursors;

  /** The key at each cursor, or null at its end. */
  private final @Nullable Bytes[] keys;

  MergingCursor(List<Table> newestFirst, Bytes from) {
    this.cursors = newestFirst.stream().map(each -> each.cursor(from)).toArray(TableCursor[]::new);
    this.keys = new Bytes[cursors.length];
    for (int i = 0; i < cursors.length; i++) {
      keys[i] = keyAt(cursors[i]);
    }
  }

  /** Returns the next entry, or null after the last. */
  @Nullable Entry next() {
    int newest = 0;
    Bytes least = null;
    for (int i = 0; i < keys.length; i++) {
      Bytes key = keys[i];
      if (key != null && (least == null || key.compareTo(least) < 0)) {
        least = key;
        newest = i;
      }
    }
    if (least == null) {
      return null;
    }
    Bytes payload = cursors[newest].payload();
    long weight = 0;
    for (int i = newest; i < keys.length; i++) {
      if (i == newest || Objects.equals(least, keys[i])) {
        weight += cursors[i].weight();
        cursors[i].next();
        keys[i] = keyAt(cursors[i]);
      }
    }
    return new Entry(least, weight, payload);
  }

  private static @Nullable Bytes keyAt(TableCursor cursor) {
    return cursor.isAtEnd() ? null : cursor.key();
  }
}
