package dev.balsa.kv.watch;

import dev.balsa.kv.StoreView;
import dev.balsa.kv.history.History;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The histories that preceded recent compactions. The hub works in steps, so without them, a write
 * that is followed by a compaction would cancel watchers whose clients keep up.
 */
final class CompactedHistories {
  /**
   * A history and its extent.
   *
   * @param revision its last revision
   * @param sizeBytes the size of the changes that the compaction discarded
   */
  record Retained(History history, long revision, long sizeBytes, long sinceMillis) {}

  private final WatchLimits limits;
  private final Deque<Retained> retained = new ArrayDeque<>();
  private long sizeBytes;

  CompactedHistories(WatchLimits limits) {
    this.limits = limits;
  }

  /**
   * Retains the history of a view that has been compacted to a revision. If the hub is so far
   * behind that the limits are exceeded even without the largest history, the oldest are dropped.
   */
  void add(StoreView view, long compactRevision, long nowMillis) {
    long bytes = view.history().sizeBytesThrough(compactRevision);
    retained.add(new Retained(view.history(), view.revision(), bytes, nowMillis));
    sizeBytes += bytes;
    while (retained.size() > ViewQueue.VIEWS_MAX
        || sizeBytes - largestBytes() > limits.compactedBytesMax()) {
      dropOldest();
    }
  }

  /** Drops the histories that have been dispatched, unless watchers lag and they are recent. */
  void trim(long dispatched, boolean watchersLag, long nowMillis) {
    while (!retained.isEmpty()
        && retained.element().revision <= dispatched
        && (!watchersLag || deadlineMillis() <= nowMillis)) {
      dropOldest();
    }
  }

  /** Drops a history that cannot be read, if it is retained. */
  void drop(History history) {
    retained.removeIf(each -> each.history == history);
    sizeBytes = retained.stream().mapToLong(Retained::sizeBytes).sum();
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /** Returns when the oldest history expires, or {@link Long#MAX_VALUE}. */
  long deadlineMillis() {
    return retained.isEmpty()
        ? Long.MAX_VALUE
        : retained.element().sinceMillis + limits.compactedMillis();
  }

  /**
   * Returns the oldest history that contains a revision, or null.
   *
   * @param compactRevisionMin excludes the histories from before this compaction
   */
  @Nullable Retained find(long revision, long compactRevisionMin) {
    for (Retained each : retained) {
      long first = each.history.compactRevision();
      if (compactRevisionMin <= first && first <= revision && revision <= each.revision) {
        return each;
      }
    }
    return null;
  }

  /** Returns the next revision at which a history starts, or {@code max} if that is lower. */
  long startAfter(long revision, long max) {
    return retained.stream()
        .mapToLong(each -> each.history.compactRevision())
        .filter(first -> first > revision)
        .reduce(max, Math::min);
  }

  private long largestBytes() {
    return retained.stream().mapToLong(Retained::sizeBytes).max().orElse(0);
  }

  private void dropOldest() {
    sizeBytes -= retained.remove().sizeBytes;
  }
}
