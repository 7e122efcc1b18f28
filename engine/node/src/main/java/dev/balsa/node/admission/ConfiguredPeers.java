package dev.balsa.node.admission;

import dev.balsa.core.Configuration;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The peers in the latest configuration of each group. Configurations that exclude this member are
 * ignored.
 */
final class ConfiguredPeers {
  /**
   * A configuration that includes this member.
   *
   * @param address the address of this member, or empty if there is none
   */
  private record Named(Set<Long> members, String address) {}

  private final long self;
  private final TreeMap<Long, Named> groups = new TreeMap<>();

  ConfiguredPeers(long self) {
    this.self = self;
  }

  /** Sets the latest configuration of a group. */
  void configured(long group, Configuration newest) {
    if (newest.isMember(self)) {
      groups.put(group, new Named(new TreeSet<>(newest.members()), newest.address(self)));
    } else {
      groups.remove(group);
    }
  }

  /** Returns whether a configuration includes both this member and the peer. */
  boolean include(long member) {
    return groups.values().stream().anyMatch(named -> named.members().contains(member));
  }

  /** Returns whether the configuration of a group includes both this member and the peer. */
  boolean include(long group, long member) {
    Named named = groups.get(group);
    return named != null && named.members().contains(member);
  }

  /**
   * Returns this member's address in a configuration that also includes the peer, or an empty
   * string.
   */
  String address(long member) {
    return groups.values().stream()
        .filter(named -> named.members().contains(member) && !named.address().isEmpty())
        .map(Named::address)
        .findFirst()
        .orElse("");
  }
}
