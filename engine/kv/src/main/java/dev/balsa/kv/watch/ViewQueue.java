package dev.balsa.kv.watch;

import dev.balsa.kv.StoreView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Passes views from the applier to a hub's thread. It retains the latest view and the last view
 * before each compaction, because a write and its compaction may both be applied before the hub
 * runs, which must not cancel an up-to-date watcher. Thread-safe.
 */
public final class ViewQueue {
  /** Limits the compacted history that is retained if the hub's thread stalls. */
  static final int VIEWS_MAX = 16;

  private final Deque<StoreView> views = new ArrayDeque<>();

  /** Creates an empty queue. */
  public ViewQueue() {}

  /**
   * Adds the store's next view.
   *
   * @return whether the queue was empty, in which case the caller must wake the hub's thread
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

  public synchronized boolean isEmpty() {
    return views.isEmpty();
  }

  /** Removes and returns all views, oldest first, to be passed to {@link WatchHub#advance}. */
  public synchronized List<StoreView> drain() {
    List<StoreView> drained = List.copyOf(views);
    views.clear();
    return drained;
  }
}
