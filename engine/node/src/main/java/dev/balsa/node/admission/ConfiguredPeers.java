package dev.balsa.node.admission;

import dev.balsa.core.Configuration;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The peers that the newest configuration of each group names beside this member. A configuration
 * without this member is ignored.
 */
final class ConfiguredPeers {
  /**
   * The content of a configuration that names this member.
   *
   * @param address the address of this member; empty if there is none
   */
  private record Named(Set<Long> members, String address) {}

  private final long self;
  private final TreeMap<Long, Named> groups = new TreeMap<>();

  ConfiguredPeers(long self) {
    this.self = self;
  }

  /** Sets the newest configuration of a group. */
  void configured(long group, Configuration newest) {
    if (newest.isMember(self)) {
      groups.put(group, new Named(new TreeSet<>(newest.members()), newest.address(self)));
    } else {
      groups.remove(group);
    }
  }

  /** Whether a configuration names both this member and a peer. */
  boolean include(long member) {
    return groups.values().stream().anyMatch(named -> named.members().contains(member));
  }

  /**
   * The address of this member in a configuration that names it and a peer; empty if there is none.
   */
  String address(long member) {
    return groups.values().stream()
        .filter(named -> named.members().contains(member) && !named.address().isEmpty())
        .map(Named::address)
        .findFirst()
        .orElse("");
  }
}
