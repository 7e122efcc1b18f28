package dev.balsa.kv.watch;

import dev.balsa.core.Bytes;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the synced watchers of a key: single keys in a hash map, ranges in an interval tree. The
 * watchers of one range share a lookup and its result.
 */
final class WatchIndex {
  /** The work of sending a message, expressed as the bytes that could be sent instead. */
  private static final int MESSAGE_BYTES = 4096;

  private final SequencedMap<Bytes, WatcherList> keys = new LinkedHashMap<>();
  private final IntervalTree<WatcherList> ranges = new IntervalTree<>();
  private int size;

  void add(Watcher watcher) {
    KeyRange range = watcher.request.keys();
    WatcherList group = groupOf(range);
    if (group == null) {
      group = new WatcherList();
      if (range.isSingleKey()) {
        keys.put(range.from(), group);
      } else {
        ranges.add(range, group);
      }
    }
    group.add(watcher);
    size++;
  }

  void remove(Watcher watcher) {
    KeyRange range = watcher.request.keys();
    WatcherList group = Objects.requireNonNull(groupOf(range));
    group.remove(watcher);
    size--;
    if (group.size() == 0) {
      if (range.isSingleKey()) {
        keys.remove(range.from());
      } else {
        ranges.remove(range);
      }
    }
  }

  int size() {
    return size;
  }

  /** Returns any watcher, or null if there is none. */
  @Nullable Watcher any() {
    WatcherList group = keys.isEmpty() ? ranges.any() : keys.firstEntry().getValue();
    return group == null ? null : group.first();
  }

  /** Returns any watcher of the key, or null if there is none. */
  @Nullable Watcher anyOf(Bytes key) {
    WatcherList group = keys.isEmpty() ? null : keys.get(key);
    group = group == null ? ranges.find(key, each -> true) : group;
    return group == null ? null : group.first();
  }

  /**
   * Calls the action once for each watcher whose keys changed, with those changes. The action may
   * add and remove watchers.
   *
   * @return false, without calling the action, if more than {@code bytesMax} would have to be sent
   */
  boolean match(List<Change> changes, long bytesMax, BiConsumer<Watcher, List<Change>> action) {
    Matches matches = new Matches(bytesMax);
    for (Change change : changes) {
      Bytes key = change.key();
      WatcherList ofKey = keys.get(key);
      if ((ofKey != null && !matches.add(ofKey, change))
          || ranges.find(key, group -> !matches.add(group, change)) != null) {
        return false;
      }
    }
    matches.byGroup.forEach((group, matched) -> {
      List<Change> shared = List.copyOf(matched);
      group.copy().forEach(watcher -> action.accept(watcher, shared));
    });
    return true;
  }

  private @Nullable WatcherList groupOf(KeyRange range) {
    return range.isSingleKey() ? keys.get(range.from()) : ranges.get(range);
  }

  private static final class Matches {
    final Map<WatcherList, List<Change>> byGroup = new LinkedHashMap<>();
    private long bytesLeft;

    Matches(long bytesMax) {
      bytesLeft = bytesMax;
    }

    /** Returns whether the matches are still within their limit. */
    boolean add(WatcherList group, Change change) {
      List<Change> matched = byGroup.computeIfAbsent(group, first -> new ArrayList<>());
      long bytes = HistoryBatch.sizeBytes(change) + (matched.isEmpty() ? MESSAGE_BYTES : 0);
      bytesLeft -= group.size() * bytes;
      matched.add(change);
      return bytesLeft >= 0;
    }
  }
}
