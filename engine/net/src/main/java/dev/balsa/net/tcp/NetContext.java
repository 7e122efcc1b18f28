package dev.balsa.net.tcp;

import dev.balsa.log.AsyncLogger;
import dev.balsa.log.directory.FencedDirectory;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.net.NetEvent;
import dev.balsa.net.NetLimits;
import dev.balsa.net.NetListener;
import dev.balsa.net.NetSettings;
import dev.balsa.net.tls.CertificateNames;
import dev.balsa.net.tls.Certificates;
import dev.balsa.net.wire.HelloFrame;
import dev.balsa.net.wire.RefusalFrame;
import dev.balsa.net.wire.RefusedException;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.Transport;
import dev.balsa.node.admission.Admission;
import dev.balsa.node.admission.Certified;
import dev.balsa.node.admission.Former;
import dev.balsa.node.admission.Hello;
import dev.balsa.node.admission.RefusalReason;
import dev.balsa.node.admission.Verdict;
import io.netty.channel.EventLoop;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The shared objects of one transport. Used by the event loop, except where it says otherwise. */
final class NetContext {
  private static final System.Logger LOG = AsyncLogger.of(NetContext.class);

  private final NetSettings settings;
  private final NetListener listener;
  private final Groups groups;
  private final EventLoops loops;
  private final Admission admission;
  private final ConcurrentNavigableMap<Long, Peer> peers = new ConcurrentSkipListMap<>();
  private final HostResolver hostResolver;
  private final @Nullable Certificates certificates;
  private List<KnownPeer> known;
  private long bootstrapId;
  private @Nullable Acceptor acceptor;
  private volatile boolean closed;

  NetContext(
      NetSettings settings,
      NetListener listener,
      Groups groups,
      EventLoops loops,
      HostResolver hostResolver,
      @Nullable Certificates certificates,
      Admission admission) {
    this.settings = settings;
    this.listener = listener;
    this.groups = groups;
    this.loops = loops;
    this.hostResolver = hostResolver;
    this.certificates = certificates;
    this.admission = admission;
    this.known = settings.known();
    this.bootstrapId = admission.bootstrapId();
    admission.peers().forEach((member, address) -> peers.put(member, peer(member, address)));
  }

  private Peer peer(long member, InetSocketAddress address) {
    return new Peer(this, member, new DialAddress(address, admission.otherAddress(member)));
  }

  /** Ties the parts together. Called once, before anything is dialled or accepted. */
  public void wire(Acceptor theAcceptor) {
    acceptor = theAcceptor;
  }

  /** The other members. Read by any thread, changed by the event loop. */
  public ConcurrentNavigableMap<Long, Peer> peers() {
    return peers;
  }

  /** Returns the bootstrap id that this member has stored. */
  long bootstrapId() {
    return bootstrapId;
  }

  /** The handshake of this member for another one. */
  HelloFrame hello(long member) {
    return HelloFrame.of(admission.hello(member), limits());
  }

  /**
   * Asks whether the dialler may connect, and carries out the verdict.
   *
   * @throws RefusedException if there must be no connection
   */
  Verdict.Admit admit(Hello theirs, Connection from) throws RefusedException {
    long now = System.nanoTime();
    Former former = former(theirs, now);
    return carryOut(theirs, admission.judge(theirs, certified(from), former, now), now);
  }

  /**
   * The same for a member that was dialled, and has answered.
   *
   * @throws RefusedException if there must be no connection
   */
  Verdict.Admit admitAnswer(long dialled, Hello theirs, Connection from) throws RefusedException {
    long now = System.nanoTime();
    Former former = former(theirs, now);
    return carryOut(
        theirs, admission.judgeAnswer(dialled, theirs, certified(from), former, now), now);
  }

  private Former former(Hello theirs, long nowNanos) {
    return acceptor == null ? Former.NONE : acceptor.former(theirs.identity(), nowNanos);
  }

  Certified certified(Connection from) {
    return settings.security().namesMembers()
        ? CertificateNames.certified(settings.cluster(), from.certifiedNames())
        : Certified.NOT_ASKED;
  }

  private Verdict.Admit carryOut(Hello theirs, Verdict verdict, long nowNanos)
      throws RefusedException {
    keep();
    storeBootstrapId();
    switch (verdict) {
      case Verdict.Admit admit -> {
        joins(admit.asksToJoin(), theirs);
        settle(member -> "another data directory came with its number");
        return admit;
      }
      case Verdict.AskFormer ask -> {
        if (acceptor != null) {
          acceptor.askFormer(theirs.identity(), nowNanos);
        }
        throw new RefusedException(RefusalReason.FORMER_LIFE, ask.text());
      }
      case Verdict.Refuse refuse -> {
        joins(refuse.asksToJoin(), theirs);
        throw new RefusedException(refuse.reason(), refuse.text());
      }
    }
  }

  /** Updates the records in the data directory if they have changed. */
  private void keep() {
    List<KnownPeer> now = admission.known();
    if (!now.equals(known)) {
      known = now;
      tell(new NetEvent.Known(now));
    }
  }

  /** A member that crashed with entries but without the id could join a different cluster. */
  private void storeBootstrapId() throws RefusedException {
    long joined = admission.bootstrapId();
    if (joined != bootstrapId) {
      try {
        listener.on(new NetEvent.Joined(joined));
      } catch (RuntimeException e) {
        throw new RefusedException(
            RefusalReason.NOT_FORMED, "cannot store the id of the cluster: " + e.getMessage());
      }
      bootstrapId = joined;
    }
  }

  private void joins(boolean asks, Hello theirs) {
    if (asks) {
      tell(new NetEvent.JoinRequested(theirs.identity()));
    }
  }

  /**
   * Dials those that may connect from now on, parts from those that may not any more, and looks for
   * those that moved at their new address.
   *
   * @param why tells a member for which reason its connections end
   */
  private void settle(LongFunction<String> why) {
    Map<Long, InetSocketAddress> wanted = admission.peers();
    for (long member : peers.keySet()) {
      if (!wanted.containsKey(member)) {
        part(member, why.apply(member));
      }
    }
    wanted.forEach((member, address) -> {
      Peer peer = peers.get(member);
      if (peer == null) {
        Peer added = peer(member, address);
        peers.put(member, added);
        added.dial();
      } else {
        peer.moved(address, admission.otherAddress(member));
      }
    });
  }

  /** The members are others, or elsewhere, from now on. */
  public void settle() {
    keep();
    if (!closed) {
      settle(member -> "member " + member + " is no longer in the cluster");
    }
  }

  /** Parts from provisional peers that have gone, and tells of those that still ask to join. */
  void tick(long nowNanos) {
    for (long member : peers.keySet()) {
      if (admission.isProvisional(member) && !hasConnectionFrom(member)) {
        admission.disconnected(member);
        part(member, "it has no connection to this member any more");
      }
    }
    long againNanos = TimeUnit.MILLISECONDS.toNanos(limits().retries().refusedRetryMillis());
    admission
        .joinRequests(nowNanos, againNanos)
        .forEach(each -> tell(new NetEvent.JoinRequested(each)));
  }

  /** Ends all connections with a member that is no peer any more. */
  private void part(long member, String why) {
    Peer peer = peers.remove(member);
    if (acceptor != null) {
      acceptor.removed(member, why);
    }
    if (peer != null) {
      peer.stop(why);
    }
  }

  /** Whether a member has a connection to this one. */
  boolean hasConnectionFrom(long member) {
    return acceptor != null && acceptor.hasConnectionFrom(member);
  }

  /** The files for TLS, or null without it. */
  public @Nullable Certificates certificates() {
    return certificates;
  }

  /** How host names become addresses. */
  HostResolver hostResolver() {
    return hostResolver;
  }

  /** A member has shown that it runs. */
  void memberRuns(long member) {
    Peer peer = peers.get(member);
    if (peer != null) {
      peer.wake();
    }
  }

  /** A member has been seen with a higher boot counter than before. */
  void memberRestarted(Identity member) {
    Peer peer = peers.get(member.memberId());
    if (peer != null) {
      peer.restarted(member.bootCounter());
    }
    if (acceptor != null) {
      acceptor.restarted(member);
    }
  }

  /** Runs a task on the event loop, unless that has ended. By any thread. */
  public void execute(Runnable task) {
    execute(task, () -> {});
  }

  /** Runs a task on the event loop, or another one at once if that has ended. By any thread. */
  public void execute(Runnable task, Runnable afterTheEnd) {
    try {
      loop().execute(task);
    } catch (RejectedExecutionException ended) {
      // Only close() ends the loop.
      closed = true;
      afterTheEnd.run();
    }
  }

  NetSettings settings() {
    return settings;
  }

  NetLimits limits() {
    return settings.limits();
  }

  public EventLoops loops() {
    return loops;
  }

  public EventLoop loop() {
    return loops.loop();
  }

  /** From now on nothing is told to the receiver and nothing is dialled. By any thread. */
  public void close() {
    closed = true;
  }

  /** Whether the transport is closed. By any thread. */
  boolean isClosed() {
    return closed;
  }

  /** Which groups are served. */
  Groups groups() {
    return groups;
  }

  void received(Transport.Receiver receiver, long from, PeerMessage message) {
    if (!closed) {
      try {
        receiver.received(from, message);
      } catch (RuntimeException e) {
        failed("the receiver of messages failed on one from member " + from, e);
      }
    }
  }

  /** All groups lost a member. */
  void disconnected(long member) {
    groups.forEach(receiver -> disconnected(receiver, member));
  }

  /** One group lost a member, which does not serve it. */
  void noGroup(long group, long member) {
    Transport.Receiver receiver = groups.of(group);
    if (receiver != null) {
      disconnected(receiver, member);
    }
  }

  private void disconnected(Transport.Receiver receiver, long member) {
    if (!closed) {
      try {
        receiver.disconnected(member);
      } catch (RuntimeException e) {
        failed("the receiver of messages failed when member " + member + " was lost", e);
      }
    }
  }

  /** Passes an event to the listener; its exceptions are logged. */
  void tell(NetEvent event) {
    try {
      listener.on(event);
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, "the listener of the transport failed", e);
    }
  }

  /** A connection of this member that is not made yet. */
  Connection connection(Connection.Owner owner) {
    return new Connection(
        owner, certificates, settings.groupId(), settings.identity().directoryId());
  }

  /** The other side has refused this member; if it is one that is known, that may be the end. */
  void heardRefusal(RefusalFrame refusal) {
    FencedDirectory fencedDirectory = admission.refused(refusal.reason(), refusal.directoryId());
    if (fencedDirectory != null) {
      tell(new NetEvent.Retired(fencedDirectory, refusal.text()));
    }
  }

  /** Tells the listener of a handshake that failed. */
  void refused(
      NetEvent.Direction direction,
      boolean byPeer,
      long member,
      Connection connection,
      RefusalFrame refusal) {
    tell(
        new NetEvent.Refused(
            direction, byPeer, member, connection.remote(), refusal.reason(), refusal.text()));
  }

  void failed(String text, Throwable cause) {
    tell(new NetEvent.Failed(text, cause));
  }
}
