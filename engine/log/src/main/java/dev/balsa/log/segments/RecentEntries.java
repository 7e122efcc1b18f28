package dev.balsa.log.segments;

import dev.balsa.core.Entry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A size-limited cache of the latest log entries: all unapplied entries that fit, plus a few
 * applied ones. Requires external synchronization.
 */
final class RecentEntries {
  /** Applied entries may use the cache size divided by this value. */
  private static final int KEPT_PART = 32;

  private final long bytesMax;
  private @Nullable Entry[] ring = new @Nullable Entry[256];
  private long firstIndex = 1;
  private int count;
  private long bytes;
  private long appliedIndex;

  RecentEntries(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  long bytesMax() {
    return bytesMax;
  }

  boolean contains(long index) {
    return index >= firstIndex && index < firstIndex + count;
  }

  /**
   * Adds an entry, first truncating any entries at or after its index, and evicts the oldest
   * entries if necessary.
   */
  void add(Entry entry) {
    if (!contains(entry.index() - 1)) {
      clear(entry.index());
    }
    while (firstIndex + count > entry.index()) {
      count--;
      bytes -= remove(firstIndex + count).sizeBytes();
    }
    if (count == ring.length) {
      grow();
    }
    ring[slot(entry.index())] = entry;
    count++;
    bytes += entry.sizeBytes();
    evict();
  }

  /** Marks the entries up to the index as applied. */
  void applied(long index) {
    appliedIndex = index;
    evict();
  }

  private void evict() {
    while (count > 0 && bytes > (firstIndex <= appliedIndex ? bytesMax / KEPT_PART : bytesMax)) {
      removeFirst();
    }
  }

  /** Removes the entries up to an index. */
  void discard(long upToIndex) {
    while (count > 0 && firstIndex <= upToIndex) {
      removeFirst();
    }
  }

  private void removeFirst() {
    bytes -= remove(firstIndex).sizeBytes();
    firstIndex++;
    count--;
  }

  void reset() {
    clear(firstIndex);
  }

  /**
   * Returns as many entries in the range as fit, but at least one. The first entry must be cached.
   */
  List<Entry> from(long index, long toIndex, long bytesWanted) {
    List<Entry> entries = new ArrayList<>();
    long left = bytesWanted;
    long last = Math.min(toIndex, firstIndex + count - 1);
    for (long i = index; i <= last; i++) {
      Entry entry = at(i);
      left -= entry.sizeBytes();
      if (left < 0 && !entries.isEmpty()) {
        break;
      }
      entries.add(entry);
    }
    return entries;
  }

  List<Entry> all() {
    return count == 0 ? List.of() : from(firstIndex, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  private void clear(long index) {
    while (count > 0) {
      count--;
      bytes -= remove(firstIndex + count).sizeBytes();
    }
    firstIndex = index;
  }

  private void grow() {
    @Nullable Entry[] larger = new @Nullable Entry[2 * ring.length];
    for (int i = 0; i < count; i++) {
      larger[(int) ((firstIndex + i) & (larger.length - 1))] = at(firstIndex + i);
    }
    ring = larger;
  }

  private Entry at(long index) {
    Entry entry = ring[slot(index)];
    if (entry == null) {
      throw new IllegalStateException("entry " + index + " is not cached");
    }
    return entry;
  }

  private Entry remove(long index) {
    Entry entry = at(index);
    ring[slot(index)] = null;
    return entry;
  }

  private int slot(long index) {
    return (int) (index & (ring.length - 1));
  }
}
