package dev.balsa.kv.watch;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A list that is linked through its watchers, each of which is in at most one list. A hash set
 * would keep its table when it shrinks, and a client could thereby hold memory without watchers.
 */
final class WatcherList {
  private @Nullable Watcher first;
  private @Nullable Watcher last;
  private int size;

  int size() {
    return size;
  }

  @Nullable Watcher first() {
    return first;
  }

  void add(Watcher watcher) {
    watcher.before = last;
    if (last == null) {
      first = watcher;
    } else {
      last.after = watcher;
    }
    last = watcher;
    size++;
  }

  void remove(Watcher watcher) {
    Watcher before = watcher.before;
    Watcher after = watcher.after;
    if (before == null) {
      first = after;
    } else {
      before.after = after;
    }
    if (after == null) {
      last = before;
    } else {
      after.before = before;
    }
    watcher.before = null;
    watcher.after = null;
    size--;
  }

  List<Watcher> copy() {
    List<Watcher> watchers = new ArrayList<>(size);
    for (Watcher each = first; each != null; each = each.after) {
      watchers.add(each);
    }
    return watchers;
  }
}
