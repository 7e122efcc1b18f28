package dev.balsa.net;

import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.Build;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The settings of a transport.
 *
 * @param identity this member's identity
 * @param bind the address to listen on; port 0 selects an ephemeral port (see {@code
 *     TcpTransport.boundAddress()})
 * @param peers the addresses of each other member, which are dialed in turn until one connects. An
 *     entry for this member is ignored, so all members can share one list. An unresolved address is
 *     resolved on every dial
 * @param limits the limits and timeouts
 * @param security how members authenticate each other
 * @param cluster the cluster name used in certificates (see {@link
 *     dev.balsa.net.tls.CertificateNames#member}); ignored without TLS
 * @param known the known peers
 * @param build this member's build, which must be that of its node; {@link Build#current()} by
 *     default
 */
@RecordBuilder
@RecordBuilder.Options(buildMethodName = "create") // a component is named build
public record NetSettings(
    Identity identity,
    InetSocketAddress bind,
    Map<Long, List<InetSocketAddress>> peers,
    NetLimits limits,
    Security security,
    String cluster,
    List<KnownPeer> known,
    Build build)
    implements NetSettingsBuilder.With {
  /**
   * Validates the settings without accessing the network.
   *
   * @throws IllegalArgumentException if the bind address is unresolved, a member ID is not
   *     positive, two members share an address, or TLS is configured without a cluster name or a
   *     trusted CA file
   * @throws InsecureListenException if the security setting does not permit the bind address
   */
  public NetSettings {
    if (bind.isUnresolved()) {
      throw new IllegalArgumentException(
          "cannot listen on " + bind.getHostString() + ": no such host; specify a local address");
    }
    security.check(bind, "peers");
    if (security instanceof Security.Tls tls && tls.identifiesMembers()) {
      if (!tls.source().requiresCertificate()) {
        throw new IllegalArgumentException(
            "peer TLS requires the CA that issues the members' certificates; specify a "
                + "trusted CA file");
      }
      if (cluster.isEmpty()) {
        throw new IllegalArgumentException(
            "peer TLS requires the cluster name that appears in the members' certificates");
      }
    }
    peers = others(identity, peers);
    known = List.copyOf(known);
  }

  /**
   * Returns the given peers without this member.
   *
   * @throws IllegalArgumentException if a member ID is not positive or two members share an address
   */
  public static Map<Long, List<InetSocketAddress>> others(
      Identity identity, Map<Long, List<InetSocketAddress>> peers) {
    Map<Long, List<InetSocketAddress>> others = new TreeMap<>(peers);
    others.keySet().removeIf(member -> MemberId.isSameNumber(member, identity.memberId()));
    Map<InetSocketAddress, Long> members = new HashMap<>();
    others.replaceAll((member, addresses) -> List.copyOf(addresses));
    others.forEach((member, addresses) -> {
      if (addresses.isEmpty()) {
        throw new IllegalArgumentException("member " + member + " has no address");
      }
      for (InetSocketAddress address : addresses) {
        if (member <= 0) {
          throw new IllegalArgumentException(
              "invalid member ID " + member + " at " + address + ": must be positive");
        }
        Long same = members.put(address, member);
        if (same != null) {
          throw new IllegalArgumentException(
              "members " + same + " and " + member + " share the address " + address);
        }
      }
    });
    return Collections.unmodifiableMap(others);
  }

  /** Converts peers that have one address each to the form of {@link #peers}. */
  public static Map<Long, List<InetSocketAddress>> listed(Map<Long, InetSocketAddress> peers) {
    return peers.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> List.of(each.getValue())));
  }

  /** Returns loopback-only settings with the default limits, and one address for each peer. */
  public static NetSettings of(
      Identity identity, InetSocketAddress bind, Map<Long, InetSocketAddress> peers) {
    return of(identity, bind, listed(peers), new Security.LoopbackOnly(), "");
  }

  /**
   * Returns settings with the default limits.
   *
   * @param cluster the cluster name
   */
  public static NetSettings of(
      Identity identity,
      InetSocketAddress bind,
      Map<Long, List<InetSocketAddress>> peers,
      Security security,
      String cluster) {
    return new NetSettings(
        identity, bind, peers, NetLimits.DEFAULT, security, cluster, List.of(), Build.current());
  }
}
