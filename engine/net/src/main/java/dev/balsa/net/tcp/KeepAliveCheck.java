package dev.balsa.net.tcp;

import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Periodically checks all connections for liveness. Confined to the event loop. */
final class KeepAliveCheck {
  private final NetContext net;
  private final Map<Long, Peer> peers;
  private final Acceptor acceptor;
  private long lastNanos = System.nanoTime();

  KeepAliveCheck(NetContext net, Map<Long, Peer> peers, Acceptor acceptor) {
    this.net = net;
    this.peers = peers;
    this.acceptor = acceptor;
  }

  public void tick() {
    long now = System.nanoTime();
    // After a long process pause, responses may be unread in the kernel, so defer idle detection to
    // a later tick.
    if (now - lastNanos
        > TimeUnit.MILLISECONDS.toNanos(2L * net.limits().timeouts().pingMillis())) {
      peers.values().forEach(Peer::resetIdleTimer);
      acceptor.resetIdleTimers();
    }
    lastNanos = now;
    peers.values().forEach(peer -> peer.tick(now));
    acceptor.tick(now);
    net.tick(now);
  }
}
