package dev.balsa.internal.monitoring;

import dev.balsa.internal.backend.Outage;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.ControlCharacters;
import dev.balsa.log.LogRateLimiter;
import dev.balsa.log.directory.MemberId;
import dev.balsa.net.HostPort;
import dev.balsa.net.NetEvent;
import dev.balsa.net.NetEvent.Direction;
import dev.balsa.net.NetEvent.Rejected;
import dev.balsa.net.NetListener;
import dev.balsa.node.admission.RejectionReason;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Logs connection problems that operators must fix, such as unreachable peers, rejected handshakes
 * and unusable certificates, and forwards all events. A repeated failure is logged only once until
 * the peer connects. Any host can cause inbound rejections, so at most one is logged every ten
 * seconds.
 */
public final class ConnectionLog implements NetListener {
  private static final System.Logger LOG =
      AsyncLogger.of(ConnectionLog.class.getPackageName() + ".net");

  /** Separate, because the lab shows rejections, but its students stop nodes on purpose. */
  private static final System.Logger OUTAGE_LOG = AsyncLogger.of(ConnectionLog.class);

  /** Limits the remembered rejections, because untrusted clients can claim any member ID. */
  private static final int REMEMBERED_MAX = 100;

  private final String self;
  private final boolean startsOver;
  private final List<NetListener> next;
  private final LongSupplier nanoClock;
  private final Consumer<String> warnings;
  private final Map<String, String> rejections = new HashMap<>();
  private final Map<Long, Outage> outages = new HashMap<>();
  private final Set<Long> lost = new HashSet<>();
  private final LogRateLimiter unidentified = new LogRateLimiter();
  private final LogRateLimiter named = new LogRateLimiter();

  /**
   * Creates a log that forwards events to the listeners in the given order.
   *
   * @param startsOver whether the member rejoins if a peer knows it with another data directory
   */
  public ConnectionLog(long self, boolean startsOver, NetListener... next) {
    this(self, startsOver, System::nanoTime, line -> LOG.log(Level.WARNING, line), next);
  }

  /** Creates a log with a custom clock and warning sink. */
  ConnectionLog(
      long self,
      boolean startsOver,
      LongSupplier nanoClock,
      Consumer<String> warnings,
      NetListener... next) {
    this.startsOver = startsOver;
    this.nanoClock = nanoClock;
    this.warnings = warnings;
    this.self = MemberId.text(self);
    this.next = List.of(next);
  }

  @Override
  public void on(NetEvent event) {
    switch (event) {
      case NetEvent.Connected made -> {
        rejections.remove(key(made.direction(), made.member(), made.remote()));
        rejections.remove(key(made.direction(), 0, made.remote()));
        if (made.direction() == Direction.OUTBOUND) {
          outages.remove(made.member());
          boolean again = lost.remove(made.member());
          LOG.log(again ? Level.INFO : Level.DEBUG, line("connected to", made.member()));
        }
      }
      case NetEvent.Disconnected disconnected -> {
        if (disconnected.direction() == Direction.OUTBOUND) {
          lost.add(disconnected.member());
          LOG.log(
              Level.INFO,
              line("lost its connection to", disconnected.member()) + ": " + disconnected.text());
        }
      }
      case NetEvent.Unreachable unreachable -> log(unreachable);
      case NetEvent.Rejected rejected -> log(rejected);
      // The remedies are in the exception that stops the member, which may rejoin by itself.
      case NetEvent.Fenced fenced ->
          LOG.log(Level.ERROR, "member " + self + " was " + fenced.fencedDirectory().reason());
      case NetEvent.CertificatesLoaded loaded ->
          LOG.log(Level.INFO, "member " + self + ": " + loaded.text());
      case NetEvent.CertificateReloadFailed kept ->
          LOG.log(Level.ERROR, "member " + self + ": " + kept.text());
      case NetEvent.Failed failed ->
          LOG.log(Level.ERROR, "member " + self + ": " + failed.text(), failed.cause());
      default -> {}
    }
    next.forEach(listener -> listener.on(event));
  }

  private String line(String what, long other) {
    return "member " + self + " " + what + " member " + MemberId.text(other);
  }

  /** Identifies a peer by its host until it has named its member, which it does after TLS. */
  private static String key(Direction direction, long member, @Nullable SocketAddress remote) {
    Object peer =
        member == 0 && remote instanceof InetSocketAddress host ? host.getHostString() : member;
    return direction + " " + peer;
  }

  private void log(NetEvent.Unreachable peer) {
    Outage outage = outages.computeIfAbsent(peer.member(), member -> new Outage());
    if (peer.isFirst()) {
      outage.end(); // The member may have been removed and added again.
    }
    if (outage.failed(nanoClock.getAsLong())) {
      lost.add(peer.member());
      String where = " at " + HostPort.format(peer.remote()) + ": ";
      OUTAGE_LOG.log(Level.WARNING, line("cannot reach", peer.member()) + where + peer.text());
    }
  }

  private void log(Rejected rejected) {
    if (rejected.reason() == RejectionReason.NOT_FORMED
        && rejected.direction() == Direction.INBOUND) {
      // This happens in every restore, and must not use up the rate limit for real rejections.
      return;
    }
    if (startsOver && rejected.byPeer() && rejected.reason().indicatesPreviousDirectory()) {
      // The peer advises a rejoin, which needs no operator and is logged when it begins.
      return;
    }
    String key = key(rejected.direction(), rejected.member(), rejected.remote());
    if (rejected.text().equals(rejections.get(key))) {
      return;
    }
    String line = text(rejected);
    if (rejected.direction() == Direction.INBOUND) {
      // Use separate limits, so that unidentified peers cannot hide the rejection of a known
      // member.
      line = (rejected.member() == 0 ? unidentified : named).pass(line, nanoClock.getAsLong());
    }
    if (line != null) {
      if (rejections.size() >= REMEMBERED_MAX) {
        rejections.clear();
      }
      rejections.put(key, rejected.text());
      warnings.accept(line);
    }
  }

  private String text(Rejected rejected) {
    String other =
        peer(rejected)
            + (rejected.remote() == null ? "" : " at " + HostPort.format(rejected.remote()));
    String who =
        rejected.byPeer()
            ? other + " rejected member " + self
            : "member " + self + " rejected " + other;
    if (rejected.reason() == RejectionReason.TIMEOUT && !rejected.byPeer()) {
      who = other + " may be paused or overloaded";
    } else if (rejected.direction() == Direction.INBOUND
        && rejected.reason() == RejectionReason.NOT_TRUSTED) {
      // Operators search for etcd's words.
      who = "rejected connection on peer endpoint: " + who;
    }
    // The reason can quote names that the remote side chose.
    return who + ": " + ControlCharacters.mask(rejected.text());
  }

  private static String peer(Rejected rejected) {
    if (rejected.reason() == RejectionReason.WRONG_CLUSTER) {
      // In this cluster, its number denotes a different member.
      return "a member of another cluster";
    }
    return rejected.member() == 0
        ? "an unidentified peer"
        : "member " + MemberId.text(rejected.member());
  }
}
