package dev.balsa.net.tcp;

import static dev.balsa.testing.Await.CAPPED_MILLIS;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.Message.AppendEntries;
import dev.balsa.core.Settings;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.MemberId;
import dev.balsa.net.NetLimits;
import dev.balsa.net.NetSettings;
import dev.balsa.net.Security;
import dev.balsa.net.tls.TlsFiles;
import dev.balsa.node.Build;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.PeerMessage;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Test fixture with the identities, addresses, and messages of a cluster's members. */
public final class Members {
  public static final long CLUSTER = 0xba15aL;
  public static final Build OLD_BUILD = new Build("1.0.0", ClusterLevel.FIRST);
  public static final Build NEW_BUILD = new Build("9.0.0", ClusterLevel.TEST);

  static final int ELECTION_TIMEOUT_MILLIS = 5_000;

  /** Longer than a busy machine stalls a thread, yet short enough for a test to wait for. */
  static final int STALL_MILLIS = 5_000;

  /** Frequent pings and retries, and timeouts that a paused JVM does not reach. */
  static final NetLimits QUICK =
      new NetLimits(
          NetLimits.DEFAULT.sizes(),
          times(10, 50),
          new NetLimits.Retries(10, 100, 50),
          NetLimits.DEFAULT.handshakes());

  /** Returns times with every timeout at its maximum. */
  public static NetLimits.Timeouts times(int overtakeMillis, int pingMillis) {
    return new NetLimits.Timeouts(
        overtakeMillis, CAPPED_MILLIS, CAPPED_MILLIS, pingMillis, CAPPED_MILLIS, CAPPED_MILLIS);
  }

  /** Returns times with the given idle timeout. */
  static NetLimits.Timeouts idleTimeout(int overtakeMillis, int idleMillis) {
    return new NetLimits.Timeouts(
        overtakeMillis, CAPPED_MILLIS, CAPPED_MILLIS, 50, idleMillis, CAPPED_MILLIS);
  }

  /** Returns times with the given handshake timeout. */
  static NetLimits.Timeouts handshakeTimeout(int millis) {
    return new NetLimits.Timeouts(10, CAPPED_MILLIS, millis, 50, CAPPED_MILLIS, CAPPED_MILLIS);
  }

  static NetLimits quick(NetLimits.Timeouts times) {
    return new NetLimits(QUICK.sizes(), times, QUICK.retries(), QUICK.handshakes());
  }

  static NetLimits quick(NetLimits.Retries retries) {
    return new NetLimits(QUICK.sizes(), QUICK.timeouts(), retries, QUICK.handshakes());
  }

  static NetLimits quick(NetLimits.Handshakes handshakes) {
    return new NetLimits(QUICK.sizes(), QUICK.timeouts(), QUICK.retries(), handshakes);
  }

  private final Map<Long, InetSocketAddress> addresses = new TreeMap<>();

  public Members(int count) {
    for (long member = 1; member <= count; member++) {
      addresses.put(
          member, new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve()));
    }
  }

  Map<Long, InetSocketAddress> addresses() {
    return addresses;
  }

  public InetSocketAddress address(long member) {
    return addresses.get(member);
  }

  public static Identity identity(long member, long bootCounter) {
    return new Identity(CLUSTER, member, 0xd00 + member, bootCounter);
  }

  public NetSettings settings(long member) {
    return settings(identity(member, 1));
  }

  public NetSettings settings(Identity identity) {
    InetSocketAddress own = address(MemberId.number(identity.memberId()));
    return NetSettings.of(identity, own, addresses).withLimits(QUICK).withBuild(OLD_BUILD);
  }

  /** Returns the TLS settings of a member in the given cluster. */
  public NetSettings settings(long member, TlsFiles files, String cluster) {
    return settings(member, new Security.Tls(files), cluster);
  }

  NetSettings settings(long member, Security security, String cluster) {
    return new NetSettings(
        identity(member, 1),
        address(member),
        NetSettings.listed(addresses),
        QUICK,
        security,
        cluster,
        List.of(),
        OLD_BUILD);
  }

  /** Returns the settings of a node of members 1 to 3 in which a paused JVM causes no election. */
  public static NodeSettings nodeSettings(long member, long seed) {
    return NodeSettings.of(member, new Configuration(List.of(1L, 2L, 3L)), seed)
        .withConsensus(Settings.DEFAULT.withTimes(ELECTION_TIMEOUT_MILLIS, 100))
        .withLimits(NodeLimits.DEFAULT.withTimeouts(Await.LONG_MILLIS, Await.CAPPED_MILLIS));
  }

  public Node node(long member) {
    return new Node(settings(member));
  }

  public static PeerMessage heartbeat(long from, long to, long round) {
    return new PeerMessage.Consensus(new AppendEntries(from, to, 1, 0, 0, List.of(), 0, round));
  }

  public static PeerMessage bulk(long from, long to, long round, int bytes) {
    Entry entry = new Entry(1, 1, EntryKind.COMMAND, Bytes.wrap(new byte[bytes]));
    return new PeerMessage.Consensus(
        new AppendEntries(from, to, 1, 0, 0, List.of(entry), 0, round));
  }

  public static long round(PeerMessage message) {
    return ((AppendEntries) ((PeerMessage.Consensus) message).message()).round();
  }
}
