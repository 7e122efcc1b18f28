package dev.balsa.kv.watch;

import dev.balsa.core.Bytes;
import dev.balsa.kv.Change;
import dev.balsa.kv.requests.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the synced watchers of a key: single keys in a hash map, ranges in an interval tree. */
final class WatchIndex {
  /** The watchers of one range, which share a lookup and its result. */
  private static final class Group {
    final Set<Watcher> watchers = new LinkedHashSet<>(2);
  }

  private final Map<Bytes, Group> keys = new HashMap<>();
  private final IntervalTree<Group> ranges = new IntervalTree<>();
  private int size;

  void add(Watcher watcher) {
    KeyRange range = watcher.request.keys();
    Group group = groupOf(range);
    if (group == null) {
      group = new Group();
      if (isOneKey(range)) {
        keys.put(range.from(), group);
      } else {
        ranges.add(range, group);
      }
    }
    group.watchers.add(watcher);
    size++;
  }

  void remove(Watcher watcher) {
    KeyRange range = watcher.request.keys();
    Group group = Objects.requireNonNull(groupOf(range));
    group.watchers.remove(watcher);
    size--;
    if (group.watchers.isEmpty()) {
      if (isOneKey(range)) {
        keys.remove(range.from());
      } else {
        ranges.remove(range);
      }
    }
  }

  int size() {
    return size;
  }

  /**
   * Calls the action once for each watcher whose keys changed, with those changes. The action may
   * add and remove watchers.
   */
  void match(List<Change> changes, BiConsumer<Watcher, List<Change>> action) {
    Map<Group, List<Change>> matches = new LinkedHashMap<>();
    for (Change change : changes) {
      Consumer<Group> note =
          group -> matches.computeIfAbsent(group, first -> new ArrayList<>()).add(change);
      Bytes key = change.key();
      Group ofKey = keys.get(key);
      if (ofKey != null) {
        note.accept(ofKey);
      }
      ranges.forEachContaining(key, note);
    }
    matches.forEach((group, matched) -> {
      List<Change> shared = List.copyOf(matched);
      for (Watcher watcher : group.watchers.toArray(Watcher[]::new)) {
        action.accept(watcher, shared);
      }
    });
  }

  private @Nullable Group groupOf(KeyRange range) {
    return isOneKey(range) ? keys.get(range.from()) : ranges.get(range);
  }

  static boolean isOneKey(KeyRange range) {
    return range.equals(KeyRange.of(range.from(), Bytes.EMPTY));
  }
}
