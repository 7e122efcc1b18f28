package dev.balsa.core;

import java.util.ArrayList;
import java.util.List;

/**
 * The configurations in a log. A configuration takes effect when it is appended and is reverted if
 * its entry is truncated (§6). The first element is the configuration that precedes the log's first
 * entry.
 */
final class ConfigurationHistory {
  private final List<ConfigurationAt> known = new ArrayList<>();

  /**
   * Creates a history from the recovered configurations.
   *
   * @param initial the cluster's initial configuration, used if there is no snapshot
   */
  ConfigurationHistory(Configuration initial, Recovered recovered) {
    SnapshotMeta snapshot = recovered.snapshot();
    known.add(
        snapshot == null
            ? new ConfigurationAt(0, initial)
            : new ConfigurationAt(snapshot.index(), snapshot.configuration()));
    for (ConfigurationAt each : recovered.configurations()) {
      if (each.index() > latestIndex()) {
        known.add(each);
      }
    }
  }

  Configuration latest() {
    return newest().configuration();
  }

  long latestIndex() {
    return newest().index();
  }

  /** Returns the latest configuration and its index. */
  ConfigurationAt newest() {
    return known.get(known.size() - 1);
  }

  /** Returns the configuration in effect at the given index. */
  ConfigurationAt asOf(long index) {
    int at = known.size() - 1;
    while (at > 0 && known.get(at).index() > index) {
      at--;
    }
    return known.get(at);
  }

  /**
   * Returns the configurations in the index range {@code (afterIndex, upToIndex]}, in log order.
   */
  List<ConfigurationAt> between(long afterIndex, long upToIndex) {
    List<ConfigurationAt> some = new ArrayList<>();
    for (ConfigurationAt each : known) {
      if (each.index() > afterIndex && each.index() <= upToIndex) {
        some.add(each);
      }
    }
    return some;
  }

  /** Returns whether the member is a voter in the configuration at the index or in a later one. */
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

  /** Returns whether the member belongs to any configuration that precedes the index. */
  boolean wasMemberBefore(long index, long member) {
    for (ConfigurationAt each : known) {
      if (each.index() < index && each.configuration().isMember(member)) {
        return true;
      }
    }
    return false;
  }

  void append(long index, Configuration configuration) {
    Check.that(index > latestIndex(), "configuration indexes must increase");
    known.add(new ConfigurationAt(index, configuration));
  }

  /** Removes the configurations at and after the index. */
  void truncate(long fromIndex) {
    while (known.size() > 1 && latestIndex() >= fromIndex) {
      known.remove(known.size() - 1);
    }
  }

  /** Removes the configurations that are superseded at or before the index. */
  void discard(long upToIndex) {
    while (known.size() > 1 && known.get(1).index() <= upToIndex) {
      known.remove(0);
    }
  }

  /** Replaces the history with the configuration of a snapshot that replaces the entire log. */
  void reset(long index, Configuration configuration) {
    known.clear();
    known.add(new ConfigurationAt(index, configuration));
  }

  /** Records the configuration of a snapshot whose last included entry is in the log. */
  void recordSnapshot(long index, Configuration configuration) {
    discard(index);
    if (known.get(0).index() < index && known.get(0).configuration().isNone()) {
      known.set(0, new ConfigurationAt(index, configuration));
    }
  }
}
