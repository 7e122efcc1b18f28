package dev.balsa.groups;

import dev.balsa.core.Configuration;
import dev.balsa.net.NetListener;
import dev.balsa.net.NetSettings;
import dev.balsa.net.PeerConnectionStatus;
import dev.balsa.net.tcp.GroupSendQuota;
import dev.balsa.net.tcp.TcpTransport;
import dev.balsa.node.Build;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.Transport;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * Multiplexes many Raft groups over one connection in each direction per pair of members. Groups
 * can be added and removed at any time. Thread-safe.
 *
 * <p>A member has the same ID in all its groups. As with a {@link TcpTransport}, the messages of a
 * group are delivered in order but may be lost. A member drops messages for a group that it does
 * not serve, and the sending group is notified as if the connection had been lost; the connection
 * itself stays open.
 */
public final class SharedTransport implements AutoCloseable {
  private final NetSettings settings;
  private final GroupLimits limits;
  private final TcpTransport connections;

  private SharedTransport(NetSettings settings, GroupLimits limits, NetListener listener) {
    this.settings = settings;
    this.limits = limits;
    this.connections = TcpTransport.startMultiplexed(settings, listener, limits.groupsMax());
  }

  /**
   * Starts listening and connecting to the other members, without serving any group.
   *
   * @param settings the network settings; {@code groupId} must be the same on all members and must
   *     not be the ID of a group
   * @throws UncheckedIOException see {@link TcpTransport#start}
   */
  public static SharedTransport start(
      NetSettings settings, GroupLimits limits, NetListener listener) {
    return new SharedTransport(settings, limits, listener);
  }

  /**
   * Returns a group's settings with windows that fit in its share of the send queues.
   *
   * @throws IllegalArgumentException if the group's build has another highest level than the one
   *     that the handshakes name
   */
  public NodeSettings fit(NodeSettings group) {
    if (group.build().highestLevel() != settings.build().highestLevel()) {
      throw new IllegalArgumentException(
          "the group runs " + group.build() + ", but its transport runs " + settings.build());
    }
    return limits.fit(group, settings.limits());
  }

  /**
   * Returns the transport of one group. The group is served from {@link Transport#start} until
   * {@link Transport#close}, which leaves the connections open.
   *
   * @param id the group ID, which must be the same on all members
   * @throws IllegalArgumentException if the ID is negative
   */
  public Transport group(long id) {
    if (id < 0) {
      throw new IllegalArgumentException("invalid group ID " + id + ": must not be negative");
    }
    return new Group(id);
  }

  /** Returns the number of groups being served. */
  public int groups() {
    return connections.groups();
  }

  /** Returns the listen address, including the port that the system assigned. */
  public InetSocketAddress boundAddress() {
    return connections.boundAddress();
  }

  /** Returns the status of each peer connection; see {@link TcpTransport#status}. */
  public Map<Long, PeerConnectionStatus> status() {
    return connections.status();
  }

  /** Updates the peer addresses; see {@link TcpTransport#peers}. */
  public void peers(Map<Long, InetSocketAddress> members) {
    connections.peers(members);
  }

  /** Isolates this member from the given members; see {@link TcpTransport#partitionFrom}. */
  public void cutOff(Set<Long> members) {
    connections.partitionFrom(members);
  }

  /** Closes all connections; see {@link TcpTransport#close}. Idempotent. */
  @Override
  public void close() {
    connections.close();
  }

  private final class Group implements Transport {
    private final long id;
    private final ConcurrentMap<Long, GroupSendQuota> shares = new ConcurrentHashMap<>();

    Group(long id) {
      this.id = id;
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalStateException if the group is already being served, or the group limit is
     *     reached
     */
    @Override
    public void start(Receiver receiver) {
      connections.serve(id, receiver);
    }

    @Override
    public void send(long to, PeerMessage message) {
      GroupSendQuota groupQuota =
          shares.computeIfAbsent(
              to, all -> new GroupSendQuota(settings.limits(), limits.sharePercent()));
      connections.send(id, groupQuota, to, message);
    }

    @Override
    public boolean isConnected(long member) {
      return connections.isConnected(member);
    }

    @Override
    public @Nullable Build build(long member) {
      return connections.build(member);
    }

    /** {@inheritDoc} Members that are not in this group may still connect. */
    @Override
    public void level(int level) {
      connections.level(id, level);
    }

    /**
     * {@inheritDoc} The addresses of all groups are merged; on a conflict, the most recent address
     * wins.
     */
    @Override
    public void members(Configuration configuration) {
      connections.members(id, configuration);
    }

    @Override
    public void close() {
      connections.leave(id);
    }
  }
}
