package dev.balsa.kv.keys;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Iterates over a range of a {@link KeyIndex}, merging its memory and tables. Not thread-safe. */
final class KeyIterator extends LookaheadIterator<KeyValue> {
  /**
   * The length of a run of deleted keys after which the next key is found by its rank. Otherwise
   * every take from a queue would read all elements that were consumed since the last merge.
   */
  private static final int SKIPPED_KEYS_MAX = 32;

  private final KeyIndex index;
  private final KeyRange range;
  private final Iterator<KeyValue> written;

  /** The next pair in memory, or null after the last. */
  private @Nullable KeyValue recent;

  /** Null after the end of the range. */
  private @Nullable MergingCursor cursor;

  /** The entry that was read from the cursor but not yet returned or skipped. */
  private MergingCursor.@Nullable Entry pending;

  private int skippedKeysMax = SKIPPED_KEYS_MAX;

  KeyIterator(KeyIndex index, KeyRange range) {
    this.index = index;
    this.range = range;
    this.written = index.inMemory().iterator(range);
    this.recent = written.hasNext() ? written.next() : null;
    this.cursor = range.isEmpty() ? null : cursorFrom(range.from());
  }

  @Override
  protected @Nullable KeyValue advance() {
    KeyValue pair = recent;
    for (int skipped = 1; ; skipped++) {
      MergingCursor.Entry entry = peekEntry();
      if (entry == null || (pair != null && pair.key().compareTo(entry.key()) <= 0)) {
        recent = written.hasNext() ? written.next() : null;
        return pair;
      }
      pending = null;
      if (!entry.isDeletion() && !index.isHidden(entry.key())) {
        return KeyTables.decode(entry.key(), entry.payload());
      }
      if (skipped == skippedKeysMax) {
        // A search costs as much as hundreds of skips, which adds up if a scan meets many runs.
        skippedKeysMax = 8 * SKIPPED_KEYS_MAX;
        long rank = index.rank(entry.key());
        KeyRange rest = new KeyRange(entry.key(), range.to());
        cursor = rank == index.rank(range.to()) ? null : cursorFrom(index.keyAt(rank, rest));
      }
    }
  }

  private MergingCursor.@Nullable Entry peekEntry() {
    if (pending == null && cursor != null) {
      MergingCursor.Entry entry = cursor.next();
      Bytes to = range.to();
      if (entry == null || (to != null && entry.key().compareTo(to) >= 0)) {
        cursor = null;
      } else {
        pending = entry;
      }
    }
    return pending;
  }

  private MergingCursor cursorFrom(Bytes key) {
    return new MergingCursor(index.tables().newestFirst(), key);
  }
}
