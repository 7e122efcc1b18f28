package dev.balsa.playground;

import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import java.util.List;

/** A whole log as a list: entry i stands at position i - 1. */
final class Logs {
  private Logs() {}

  static Entry at(List<Entry> log, long index) {
    return log.get((int) index - 1);
  }

  /** Puts an entry at its index, and removes the entries from there on. */
  static void put(List<Entry> log, Entry entry) {
    while (log.size() >= entry.index()) {
      log.remove(log.size() - 1);
    }
    if (log.size() != entry.index() - 1) {
      throw new IllegalStateException(
          "entry " + entry.index() + " cannot follow entry " + log.size());
    }
    log.add(entry);
  }

  /** Whether a log has this entry, by index and term. */
  static boolean holds(List<Entry> log, Entry entry) {
    return log.size() >= entry.index() && at(log, entry.index()).term() == entry.term();
  }

  /** The configuration in force after an entry (§6), or the one that the cluster began with. */
  static Configuration configuration(List<Entry> log, long index, Configuration began) {
    for (long i = index; i > 0; i--) {
      if (at(log, i).kind() == EntryKind.CONFIGURATION) {
        return at(log, i).configuration();
      }
    }
    return began;
  }

  static boolean same(Entry one, Entry other) {
    return one.index() == other.index()
        && one.term() == other.term()
        && one.kind() == other.kind()
        && one.payload().equals(other.payload());
  }
}
