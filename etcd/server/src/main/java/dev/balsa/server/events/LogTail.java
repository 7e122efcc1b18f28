package dev.balsa.server.events;

import dev.balsa.core.Entry;
import java.util.ArrayList;
import java.util.List;

/**
 * The last entries of a member's log, for readers that come when these have been written long ago.
 * Holds on to no large command. Not safe for use by many threads.
 */
final class LogTail {
  private final int entriesMax;
  private final List<Entry> entries = new ArrayList<>();

  /**
   * Begins with an empty log.
   *
   * @param entriesMax entries that it remembers
   */
  LogTail(int entriesMax) {
    this.entriesMax = entriesMax;
  }

  /** Entries were written: from the first of them on they are all there is. */
  void write(List<Entry> written) {
    if (written.isEmpty()) {
      return;
    }
    long first = written.getFirst().index();
    if (!entries.isEmpty() && entries.getLast().index() < first - 1) {
      entries.clear();
    }
    while (!entries.isEmpty() && entries.getLast().index() >= first) {
      entries.removeLast();
    }
    for (int i = Math.max(0, written.size() - entriesMax); i < written.size(); i++) {
      if (entries.size() == entriesMax) {
        entries.removeFirst();
      }
      entries.add(EntryText.slim(written.get(i)));
    }
  }

  /** A snapshot replaced the log. */
  void clear() {
    entries.clear();
  }

  List<Entry> entries() {
    return List.copyOf(entries);
  }
}
