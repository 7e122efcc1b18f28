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
 * A bounded part of the history that ends between two revisions.
 *
 * @param changes the wanted changes, in order
 * @param lastRevision the history was read up to and including this revision
 */
record HistoryBatch(List<Change> changes, long lastRevision) {
  /** Reads from revision {@code first} until a limit is reached or {@code last} is read. */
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
