package dev.balsa.node.admission;

import dev.balsa.core.Configuration;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Merges the known addresses of members with those of a configuration. In a configuration, the
 * address of a member is {@code host:port}, or a comma-separated list of these if the member can be
 * reached on several networks.
 */
public final class MemberAddresses {
  /*
   * A removed member keeps its address until another member takes it, because it may have missed
   * its removal and must be able to connect to learn of it. A replacement at the same address takes
   * the address as soon as it is in the configuration, although the lost member remains a voter
   * until the change completes.
   */

  private MemberAddresses() {}

  /** Returns the known addresses, overridden and extended by those in the configuration. */
  static Map<Long, List<InetSocketAddress>> merged(
      Map<Long, List<InetSocketAddress>> known, Configuration configuration) {
    Set<Long> order = new LinkedHashSet<>(configuration.targetVoters());
    order.addAll(configuration.learners());
    order.addAll(configuration.members());
    order.addAll(known.keySet());
    Map<Long, List<InetSocketAddress>> merged = new TreeMap<>();
    Set<InetSocketAddress> taken = new HashSet<>();
    for (long member : order) {
      List<InetSocketAddress> addresses = parsed(configuration.address(member));
      if (addresses == null) {
        addresses = known.get(member);
      }
      if (addresses != null && Collections.disjoint(taken, addresses)) {
        taken.addAll(addresses);
        merged.put(member, addresses);
      }
    }
    return merged;
  }

  /** Returns each {@code host:port} in a member's address, or none if the address is empty. */
  public static List<String> split(String address) {
    return address.isEmpty() ? List.of() : List.of(address.split(",", -1));
  }

  /** Parses a member's address, or returns null if it is empty or any part is malformed. */
  public static @Nullable List<InetSocketAddress> parsed(String address) {
    try {
      return address.isEmpty()
          ? null
          : split(address).stream().map(MemberAddresses::unresolved).toList();
    } catch (IllegalArgumentException | StringIndexOutOfBoundsException malformed) {
      return null;
    }
  }

  private static InetSocketAddress unresolved(String hostPort) {
    int colon = hostPort.lastIndexOf(':');
    String host = hostPort.substring(0, colon).replaceAll("^\\[(.*)]$", "$1");
    return InetSocketAddress.createUnresolved(
        host, Integer.parseInt(hostPort.substring(colon + 1)));
  }
}
