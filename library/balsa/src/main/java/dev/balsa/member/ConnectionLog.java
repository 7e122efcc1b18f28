package dev.balsa.member;

import dev.balsa.log.AsyncLogger;
import dev.balsa.log.LineRate;
import dev.balsa.log.directory.MemberId;
import dev.balsa.net.NetEvent;
import dev.balsa.net.NetEvent.Direction;
import dev.balsa.net.NetEvent.Refused;
import dev.balsa.net.NetListener;
import dev.balsa.node.admission.RefusalReason;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Logs connection problems that operators must fix, such as rejected handshakes and unusable
 * certificates, and forwards all events. A repeated rejection is logged only once until the peer
 * connects. Any host can cause inbound rejections, so at most one is logged every ten seconds.
 */
final class ConnectionLog implements NetListener {
  private static final System.Logger LOG =
      AsyncLogger.of(ConnectionLog.class.getPackageName() + ".net");

  /** Limits the remembered rejections, because untrusted clients can claim any member ID. */
  private static final int REMEMBERED_MAX = 100;

  private final long self;
  private final List<NetListener> next;
  private final LongSupplier nanoClock;
  private final Consumer<String> warnings;
  private final Map<String, String> refusals = new HashMap<>();
  private final Set<Long> lost = new HashSet<>();
  private final LineRate strangers = new LineRate();
  private final LineRate named = new LineRate();

  /** Creates a log that forwards events to the listeners in the given order. */
  ConnectionLog(long self, NetListener... next) {
    this(self, System::nanoTime, line -> LOG.log(Level.WARNING, line), next);
  }

  /** Creates a log with a custom clock and warning sink. */
  ConnectionLog(long self, LongSupplier nanoClock, Consumer<String> warnings, NetListener... next) {
    this.nanoClock = nanoClock;
    this.warnings = warnings;
    this.self = self;
    this.next = List.of(next);
  }

  @Override
  public void on(NetEvent event) {
    switch (event) {
      case NetEvent.Connected made -> {
        refusals.remove(made.direction() + " " + made.member());
        if (made.direction() == Direction.OUTBOUND) {
          boolean again = lost.remove(made.member());
          LOG.log(again ? Level.INFO : Level.DEBUG, line("connected to", made.member()));
        }
      }
      case NetEvent.Disconnected gone -> {
        if (gone.direction() == Direction.OUTBOUND) {
          lost.add(gone.member());
          LOG.log(Level.INFO, line("lost its connection to", gone.member()) + ": " + gone.text());
        }
      }
      case NetEvent.Refused refused -> log(refused);
      case NetEvent.Retired retired ->
          LOG.log(Level.ERROR, "member " + self + " " + retired.fencedDirectory().text());
      case NetEvent.CertificatesLoaded loaded ->
          LOG.log(Level.INFO, "member " + self + ": " + loaded.text());
      case NetEvent.CertificatesKept kept ->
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

  private void log(Refused refused) {
    if (refused.reason() == RefusalReason.NOT_FORMED && refused.direction() == Direction.INBOUND) {
      // This happens in every restore, and must not use up the rate limit for real rejections.
      return;
    }
    String key = refused.direction() + " " + refused.member();
    if (refused.text().equals(refusals.get(key))) {
      return;
    }
    String line = text(refused);
    if (refused.direction() == Direction.INBOUND) {
      // Use separate limits, so that unidentified peers cannot hide the rejection of a known
      // member.
      line = (refused.member() == 0 ? strangers : named).pass(line, nanoClock.getAsLong());
    }
    if (line != null) {
      if (refusals.size() >= REMEMBERED_MAX) {
        refusals.clear();
      }
      refusals.put(key, refused.text());
      warnings.accept(line);
    }
  }

  private String text(Refused refused) {
    String other =
        (refused.member() == 0
                ? "an unidentified peer"
                : "member " + MemberId.text(refused.member()))
            + (refused.remote() == null ? "" : " at " + refused.remote());
    String who =
        refused.byPeer()
            ? other + " rejected member " + self
            : "member " + self + " rejected " + other;
    return who + ": " + refused.text();
  }
}
