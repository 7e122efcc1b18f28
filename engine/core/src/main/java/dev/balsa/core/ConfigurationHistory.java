package dev.balsa.core;

import java.util.ArrayList;
import java.util.List;

/**
 * The configurations of a log. One is in force as soon as it is appended, and no longer when it is
 * truncated (§6). The first one is the configuration before the log's first entry.
 */
final class ConfigurationHistory {
  private final List<ConfigurationAt> known = new ArrayList<>();

  /**
   * Begins with the recovered configurations.
   *
   * @param began the first configuration of the cluster, if there is no snapshot
   */
  ConfigurationHistory(Configuration began, Recovered recovered) {
    SnapshotMeta snapshot = recovered.snapshot();
    known.add(
        snapshot == null
            ? new ConfigurationAt(0, began)
            : new ConfigurationAt(snapshot.index(), snapshot.configuration()));
    for (ConfigurationAt each : recovered.configurations()) {
      if (each.index() > latestIndex()) {
        known.add(each);
      }
    }
  }

  /** The one in force. */
  Configuration latest() {
    return newest().configuration();
  }

  /** Index of the entry that {@link #latest} stands in. */
  long latestIndex() {
    return newest().index();
  }

  /** The one in force, with the entry that it stands in. */
  ConfigurationAt newest() {
    return known.get(known.size() - 1);
  }

  /** The one as of an entry. */
  ConfigurationAt asOf(long index) {
    int at = known.size() - 1;
    while (at > 0 && known.get(at).index() > index) {
      at--;
    }
    return known.get(at);
  }

  /** Those that stand in entries after one and up to another, ascending. */
  List<ConfigurationAt> between(long afterIndex, long upToIndex) {
    List<ConfigurationAt> some = new ArrayList<>();
    for (ConfigurationAt each : known) {
      if (each.index() > afterIndex && each.index() <= upToIndex) {
        some.add(each);
      }
    }
    return some;
  }

  /** Whether a member votes in the one as of an entry or in a later one. */
  boolean votesFrom(long index, long member) {
    for (int i = known.size() - 1; i >= 0; i--) {
      if (known.get(i).configuration().votes(member)) {
        return true;
      }
      if (known.get(i).index() <= index) {
        return false;
      }
    }
    return false;
  }

  /** Whether a member has a place in one before an entry. */
  boolean knewBefore(long index, long member) {
    for (ConfigurationAt each : known) {
      if (each.index() < index && each.configuration().isMember(member)) {
        return true;
      }
    }
    return false;
  }

  void append(long index, Configuration configuration) {
    Check.that(index > latestIndex(), "a configuration follows the one before it");
    known.add(new ConfigurationAt(index, configuration));
  }

  /** Undoes the configurations from an entry on. */
  void truncate(long fromIndex) {
    while (known.size() > 1 && latestIndex() >= fromIndex) {
      known.remove(known.size() - 1);
    }
  }

  /** Removes the configurations that only entries up to an index need. */
  void discard(long upToIndex) {
    while (known.size() > 1 && known.get(1).index() <= upToIndex) {
      known.remove(0);
    }
  }

  /**
   * A snapshot contains the configuration as of an entry; a log that lacks the entry ends there.
   */
  void reset(long index, Configuration configuration) {
    known.clear();
    known.add(new ConfigurationAt(index, configuration));
  }

  /** A snapshot contains the configuration as of an entry that the log has. */
  void settle(long index, Configuration configuration) {
    discard(index);
    if (known.get(0).index() < index && known.get(0).configuration().isNone()) {
      known.set(0, new ConfigurationAt(index, configuration));
    }
  }
}
