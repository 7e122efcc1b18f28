package dev.balsa.node.admission;

import dev.balsa.core.Configuration;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Merges the known addresses of members with those of a configuration. */
public final class MemberAddresses {
  /*
   * A removed member keeps its address until another member takes it, because it may have missed
   * its removal and must be able to connect to learn of it. A replacement at the same address takes
   * the address as soon as it is in the configuration, although the lost member remains a voter
   * until the change completes.
   */

  private MemberAddresses() {}

  /** Returns the known addresses, overridden and extended by those in the configuration. */
  static Map<Long, InetSocketAddress> merged(
      Map<Long, InetSocketAddress> known, Configuration configuration) {
    Set<Long> order = new LinkedHashSet<>(configuration.targetVoters());
    order.addAll(configuration.learners());
    order.addAll(configuration.members());
    order.addAll(known.keySet());
    Map<Long, InetSocketAddress> merged = new TreeMap<>();
    Set<InetSocketAddress> taken = new HashSet<>();
    for (long member : order) {
      InetSocketAddress inetSocketAddress = parsed(configuration.address(member));
      InetSocketAddress address = inetSocketAddress == null ? known.get(member) : inetSocketAddress;
      if (address != null && taken.add(address)) {
        merged.put(member, address);
      }
    }
    return merged;
  }

  /** Parses a host:port address, or returns null if it is malformed. */
  public static @Nullable InetSocketAddress parsed(String address) {
    int colon = address.lastIndexOf(':');
    try {
      String host = address.substring(0, colon).replaceAll("^\\[(.*)]$", "$1");
      return InetSocketAddress.createUnresolved(
          host, Integer.parseInt(address.substring(colon + 1)));
    } catch (IllegalArgumentException | StringIndexOutOfBoundsException malformed) {
      return null;
    }
  }
}
