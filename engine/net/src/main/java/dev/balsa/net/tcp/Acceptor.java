package dev.balsa.net.tcp;

import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.MemberId;
import dev.balsa.net.NetLimits;
import dev.balsa.net.tls.Certificates;
import dev.balsa.net.tls.CurrentCertificates;
import dev.balsa.net.tls.SourceCheck;
import dev.balsa.net.wire.RejectionFrame;
import dev.balsa.net.wire.WireFormatException;
import dev.balsa.node.admission.ExistingConnection;
import dev.balsa.node.admission.RejectionReason;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Accepts inbound connections and tracks one per member, plus at most {@code handshakesMax} pending
 * handshakes ({@code handshakesPerAddressMax} per address). Confined to the event loop unless noted
 * otherwise.
 */
final class Acceptor {
  private final NetContext net;
  private final LongFunction<LinkCounters> counters;
  private final Set<Inbound> pending = new LinkedHashSet<>();
  private final Map<Long, Inbound> members = new ConcurrentHashMap<>();
  private final List<Channel> listening = new CopyOnWriteArrayList<>();
  private int lookups;

  private volatile PeerCalls.Handler calls =
      (caller, request) ->
          CompletableFuture.failedFuture(new IOException("this member does not accept calls"));

  Acceptor(NetContext net, LongFunction<LinkCounters> counters) {
    this.net = net;
    this.counters = counters;
  }

  /**
   * Starts listening. Must not be called on the event loop.
   *
   * @return the bound address, including the actual port
   */
  public InetSocketAddress listen(InetSocketAddress address) throws BindException {
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(net.loops().group())
            .channel(net.loops().serverType())
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.SO_BACKLOG, 128)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept(channel);
                  }
                });
    var bound = bootstrap.bind(address).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw BindFailure.of(address, WireFormatException.text(bound.cause()));
    }
    listening.add(bound.channel());
    bound
        .channel()
        .pipeline()
        .addLast(new AcceptErrors(cause -> net.failed("cannot accept connections", cause)));
    return (InetSocketAddress) bound.channel().localAddress();
  }

  PeerCalls.Handler calls() {
    return calls;
  }

  /** Sets the call handler. Thread-safe. */
  public void calls(PeerCalls.Handler handler) {
    calls = handler;
  }

  private void accept(Channel channel) {
    // Netty's limit is less than a frame, which it would then have to join from two reads.
    channel
        .config()
        .setRecvByteBufAllocator(
            new AdaptiveRecvByteBufAllocator(64, 2048, 4 * NetLimits.FRAME_BYTES_MAX)
                .maxMessagesPerRead(4));
    Connection connection = new Inbound(net, this).connection();
    channel.pipeline().addLast(connection);
    Certificates certificates = net.certificates();
    if (certificates != null) {
      channel.config().setAutoRead(false);
      certificates.refresh(current ->
          net.execute(() -> {
            if (channel.isActive() && !connection.isClosing()) {
              channel
                  .pipeline()
                  .addFirst(net.isTlsOptional() ? new TlsDetector(current) : tlsHandler(current));
              channel.config().setAutoRead(true);
            }
          }));
    }
  }

  /** Returns a handler that also answers {@link PeerCalls#hasOrigin}. */
  private SslHandler tlsHandler(CurrentCertificates certificates) {
    SslHandler handler = certificates.newServerHandler();
    String origin = PeerCalls.originProtocol(net.bootstrapId());
    handler
        .engine()
        .setHandshakeApplicationProtocolSelector(
            (engine, offered) -> offered.contains(origin) ? origin : "");
    return handler;
  }

  /** Holds back a connection's first frame while a separate thread looks up its names. */
  void checkSource(Inbound inbound, X509Certificate certificate, InetAddress source) {
    SourceCheck check;
    try {
      check = new SourceCheck(certificate, source);
    } catch (CertificateException malformed) {
      inbound.reject(0, new RejectionFrame(RejectionReason.NOT_TRUSTED, malformed.toString()));
      return;
    }
    if (check.passesWithoutLookup()) {
      return;
    }
    if (lookups >= net.limits().handshakes().handshakesMax()) {
      inbound.reject(
          0, new RejectionFrame(RejectionReason.TOO_MANY, "too many pending DNS lookups"));
      return;
    }
    lookups++;
    inbound.connection().suspend();
    List<String> hosts =
        net.peers().values().stream()
            .flatMap(peer -> peer.addresses().stream())
            .map(InetSocketAddress::getHostString)
            .toList();
    Thread.ofPlatform()
        .daemon()
        .name("balsa-net-resolver")
        .start(() -> {
          String rejection = check.rejection(hosts);
          net.execute(() -> {
            lookups--;
            if (rejection != null) {
              inbound.reject(0, new RejectionFrame(RejectionReason.NOT_TRUSTED, rejection));
            }
            inbound.connection().resume();
          });
        });
  }

  void opened(Inbound inbound) {
    pending.add(inbound);
    NetLimits limits = net.limits();
    if (limits.handshakes().handshakesPerAddressMax() < limits.handshakes().handshakesMax()) {
      InetAddress address = address(inbound);
      rejectOldest(
          pending.stream().filter(each -> Objects.equals(address(each), address)).toList(),
          limits.handshakes().handshakesPerAddressMax(),
          "connections from one address");
    }
    rejectOldest(pending, limits.handshakes().handshakesMax(), "connections");
  }

  /** A legitimate handshake takes one round trip, so the oldest pending one is the most suspect. */
  private void rejectOldest(Collection<Inbound> waiting, int most, String what) {
    if (waiting.size() > most) {
      Inbound oldest = waiting.iterator().next();
      pending.remove(oldest);
      oldest.reject(
          0,
          new RejectionFrame(
              RejectionReason.TOO_MANY,
              "more than " + most + " " + what + " have a pending handshake"));
    }
  }

  private static @Nullable InetAddress address(Inbound inbound) {
    return inbound.connection().remote() instanceof InetSocketAddress remote
        ? remote.getAddress()
        : null;
  }

  /** Registers a member's connection, replacing any previous one. */
  LinkCounters established(Inbound inbound, Identity member) {
    pending.remove(inbound);
    Inbound former = members.put(member.memberId(), inbound);
    if (former != null) {
      former.disconnect("member " + MemberId.text(member.memberId()) + " has reconnected");
    }
    return counters.apply(member.memberId());
  }

  void closed(Inbound inbound) {
    pending.remove(inbound);
    Identity member = inbound.member();
    if (member != null) {
      members.remove(member.memberId(), inbound);
    }
  }

  /** Returns the state of a member's existing connection. */
  ExistingConnection former(Identity later, long nowNanos) {
    Inbound inbound = members.get(later.memberId());
    Identity former = inbound == null ? null : inbound.member();
    return inbound == null || former == null
        ? ExistingConnection.NONE
        : new ExistingConnection(
            former.bootCounter(), inbound.liveness(probeToken(later), nowNanos));
  }

  /** Probes the member's existing connection for liveness, once per incarnation. */
  void probePrevious(Identity later, long nowNanos) {
    Inbound inbound = members.get(later.memberId());
    if (inbound != null) {
      inbound.probe(probeToken(later), nowNanos);
    }
  }

  private static long probeToken(Identity later) {
    return later.incarnationAt(later.bootCounter()) | 1;
  }

  /** Closes the connection of a restarted member's previous incarnation. */
  void restarted(Identity member) {
    Inbound inbound = members.get(member.memberId());
    Identity former = inbound == null ? null : inbound.member();
    if (inbound != null && former != null && former.bootCounter() < member.bootCounter()) {
      members.remove(member.memberId(), inbound);
      inbound.disconnect("member " + MemberId.text(member.memberId()) + " has restarted");
    }
  }

  /** Returns whether there is an inbound connection from a member. Thread-safe. */
  public boolean hasConnectionFrom(long member) {
    return members.containsKey(member);
  }

  /** Closes the connections of members whose builds are below a level in force. */
  void closeTooOld() {
    members.forEach(
        (member, inbound) -> net.ifTooOld(member, inbound.build(), inbound::disconnect));
  }

  void tick(long nowNanos) {
    for (Inbound inbound : members.values()) {
      inbound.tick(nowNanos);
    }
  }

  void resetIdleTimers() {
    for (Inbound inbound : members.values()) {
      inbound.connection().resetIdleTimer();
    }
  }

  /** Closes the connection of a member that is no longer a peer. */
  void removed(long member, String reason) {
    Inbound inbound = members.remove(member);
    if (inbound != null) {
      inbound.disconnect(reason);
    }
  }

  /** Stops listening and closes all inbound connections. */
  public void stop() {
    listening.forEach(Channel::close);
    List<Inbound> all = new ArrayList<>(pending);
    all.addAll(members.values());
    for (Inbound inbound : all) {
      inbound.disconnect("this member is shutting down");
    }
  }
}
