package dev.balsa.kv.watch;

import dev.balsa.kv.Change;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A size-limited batch of history that ends at a revision boundary.
 *
 * @param changes the matching changes, in order
 * @param lastRevision the last revision that was read
 */
record HistoryBatch(List<Change> changes, long lastRevision) {
  /** Reads from revision {@code first} through {@code last}, or until a limit is reached. */
  static HistoryBatch read(
      StoreView view, long first, long last, Predicate<Change> wanted, WatchLimits limits) {
    List<Change> changes = new ArrayList<>();
    long lastRevision = last;
    long revision = 0;
    long bytes = 0;
    int read = 0;
    for (Change change : view.history().from(first)) {
      if (change.revision() != revision) {
        revision = change.revision();
        if (revision > last
            || bytes >= limits.batchBytesMax()
            || read >= limits.batchChangesMax()) {
          lastRevision = Math.min(last, revision - 1);
          break;
        }
      }
      read++;
      if (wanted.test(change)) {
        changes.add(change);
        bytes += sizeBytes(change.before()) + sizeBytes(change.after());
      }
    }
    return new HistoryBatch(Collections.unmodifiableList(changes), lastRevision);
  }

  private static long sizeBytes(@Nullable KeyValue pair) {
    return pair == null ? 0 : pair.sizeBytes();
  }
}
