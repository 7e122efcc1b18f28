package dev.balsa.core;

import java.util.List;

/** The entries that the leader reads from its disk for one follower. */
final class ColdRead {
  /** The first index of the pending read, or 0. */
  private long fromIndex;

  private long emptyRound = -1;

  /** The entries that were read but not yet sent. A leader never replaces its entries. */
  private List<Entry> ahead = List.of();

  /** The size of the pending read, or else of {@link #ahead}. */
  private long bytes;

  long bytes() {
    return bytes;
  }

  /** Returns whether a read may start: one at a time, and after an empty result, one per round. */
  boolean mayStart(long round) {
    return fromIndex == 0 && emptyRound < round;
  }

  void started(long index, int bytesMax) {
    fromIndex = index;
    bytes = bytesMax;
  }

  /** Records a completed read, and returns whether it is the pending one. */
  boolean arrived(long index) {
    if (fromIndex != index) {
      return false;
    }
    fromIndex = 0;
    bytes = 0;
    return true;
  }

  void wasEmpty(long round) {
    emptyRound = round;
  }

  void keep(List<Entry> entries) {
    ahead = entries;
    bytes = Entry.sizeBytes(entries);
  }

  void discard() {
    if (fromIndex == 0) {
      keep(List.of());
    }
  }

  /**
   * Removes and returns as many of the kept entries as fit in {@code bytesMax}, but at least one.
   * Returns none if they do not start at {@code nextIndex}, which a delayed response may have
   * advanced.
   */
  List<Entry> take(long nextIndex, int bytesMax) {
    List<Entry> entries = ahead;
    discard();
    if (entries.isEmpty() || entries.get(0).index() != nextIndex) {
      return List.of();
    }
    long takenBytes = entries.get(0).sizeBytes();
    for (int count = 1; count < entries.size(); count++) {
      takenBytes += entries.get(count).sizeBytes();
      if (takenBytes > bytesMax) {
        keep(List.copyOf(entries.subList(count, entries.size())));
        return entries.subList(0, count);
      }
    }
    return entries;
  }
}
