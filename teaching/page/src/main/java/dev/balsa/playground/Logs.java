package dev.balsa.playground;

import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import java.util.List;

/** Operations on a complete log stored as a list, in which entry i is at position i - 1. */
final class Logs {
  private Logs() {}

  static Entry at(List<Entry> log, long index) {
    return log.get((int) index - 1);
  }

  /** Stores an entry at its index, first truncating the log from that index. */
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

  /** Returns whether the log contains an entry with the same index and term. */
  static boolean holds(List<Entry> log, Entry entry) {
    return log.size() >= entry.index() && at(log, entry.index()).term() == entry.term();
  }

  /** Returns the configuration as of the given index (§6), or else the initial configuration. */
  static Configuration configuration(List<Entry> log, long index, Configuration began) {
    for (long i = index; i > 0; i--) {
      if (at(log, i).kind() == EntryKind.CONFIGURATION) {
        return at(log, i).configuration();
      }
    }
    return began;
  }
}
