package dev.balsa.kv.watch;

import dev.balsa.kv.StoreView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Carries views from the applier to the thread of a hub. It keeps the latest view, and the last one
 * before each compaction: a write and its compaction may both be applied before the hub runs, and a
 * watcher that keeps up must not end for that. Safe for use by many threads.
 */
public final class ViewQueue {
  /** Bounds the compacted history that stays in memory if the thread of the hub hangs. */
  static final int VIEWS_MAX = 16;

  private final Deque<StoreView> views = new ArrayDeque<>();

  /** An empty queue. */
  public ViewQueue() {}

  /**
   * Adds the next view of the store.
   *
   * @return whether the queue was empty, so that the caller has to wake the thread of the hub
   */
  public synchronized boolean add(StoreView view) {
    StoreView last = views.peekLast();
    if (last != null
        && (last.compactRevision() == view.compactRevision() || views.size() == VIEWS_MAX)) {
      views.removeLast();
    }
    views.addLast(view);
    return last == null;
  }

  /** Removes all views and returns them, oldest first, each for {@link WatchHub#advance}. */
  public synchronized List<StoreView> drain() {
    List<StoreView> drained = List.copyOf(views);
    views.clear();
    return drained;
  }
}
