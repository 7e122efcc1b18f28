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
   * A removed member keeps its address until another member has it: it may have missed its
   * removal, and learns of it only if it can connect. A member that replaces a lost one at the
   * same address gets the address as soon as it is named, although the lost one has a vote until
   * the change is complete.
   */

  private MemberAddresses() {}

  /** The known addresses, replaced and completed by those of the configuration. */
  static Map<Long, InetSocketAddress> merged(
      Map<Long, InetSocketAddress> known, Configuration configuration) {
    Set<Long> order = new LinkedHashSet<>(configuration.targetVoters());
    order.addAll(configuration.learners());
    order.addAll(configuration.members());
    order.addAll(known.keySet());
    Map<Long, InetSocketAddress> merged = new TreeMap<>();
    Set<InetSocketAddress> taken = new HashSet<>();
    for (long member : order) {
      InetSocketAddress named = parsed(configuration.address(member));
      InetSocketAddress address = named == null ? known.get(member) : named;
      if (address != null && taken.add(address)) {
        merged.put(member, address);
      }
    }
    return merged;
  }

  /** Reads an address of the form host:port; null if the text has another form. */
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
