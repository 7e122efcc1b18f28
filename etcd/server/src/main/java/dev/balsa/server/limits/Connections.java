package dev.balsa.server.limits;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the connections of a port, in total and per address. At the limit, the connection that has
 * been idle longest is closed, so that idle connections cannot lock out clients. Thread-safe.
 */
public final class Connections {
  /** An open connection that has been admitted. */
  public static final class Admitted {
    private final Channel channel;
    private final InetAddress address;
    private final LongSupplier nanoClock;
    private volatile long sinceNanos;
    private volatile boolean busy;

    private Admitted(Channel channel, InetAddress address, LongSupplier nanoClock) {
      this.channel = channel;
      this.address = address;
      this.nanoClock = nanoClock;
      this.sinceNanos = nanoClock.getAsLong();
    }

    /** Marks the connection as idle, that is, waiting for all or part of a request. */
    public void markIdle() {
      sinceNanos = nanoClock.getAsLong();
      busy = false;
    }

    /** Marks the connection as busy with a request, which protects it from eviction. */
    public void markBusy() {
      busy = true;
    }
  }

  private final int connectionsMax;
  private final int connectionsPerAddressMax;
  private final LongSupplier nanoClock;
  private final Map<InetAddress, Set<Admitted>> byAddress = new HashMap<>();
  private int count;

  /** Creates a tracker with the given limits. */
  public Connections(int connectionsMax, int connectionsPerAddressMax, LongSupplier nanoClock) {
    this.connectionsMax = connectionsMax;
    this.connectionsPerAddressMax = connectionsPerAddressMax;
    this.nanoClock = nanoClock;
  }

  /**
   * Admits a connection, or returns null if a limit is reached and no connection can be evicted.
   */
  public @Nullable Admitted admit(Channel channel) {
    InetAddress address = ((InetSocketAddress) channel.remoteAddress()).getAddress();
    Admitted admitted = new Admitted(channel, address, nanoClock);
    Admitted evicted = null;
    synchronized (this) {
      Set<Admitted> same = byAddress.getOrDefault(address, Set.of());
      if (same.size() >= connectionsPerAddressMax || count >= connectionsMax) {
        evicted = longestIdle(same.size() >= connectionsPerAddressMax ? same : largest());
        if (evicted == null) {
          return null;
        }
        remove(evicted);
      }
      byAddress.computeIfAbsent(address, first -> new HashSet<>()).add(admitted);
      count++;
    }
    if (evicted != null) {
      abort(evicted.channel);
    }
    channel.closeFuture().addListener(closed -> remove(admitted));
    return admitted;
  }

  /** Returns the connections of the address that has the most. */
  private Set<Admitted> largest() {
    return byAddress.values().stream().max(Comparator.comparingInt(Set::size)).orElseGet(Set::of);
  }

  private @Nullable Admitted longestIdle(Set<Admitted> some) {
    long now = nanoClock.getAsLong();
    return some.stream()
        .filter(each -> !each.busy)
        .max(Comparator.comparingLong(each -> now - each.sinceNanos))
        .orElse(null);
  }

  private synchronized void remove(Admitted admitted) {
    Set<Admitted> same = byAddress.get(admitted.address);
    if (same != null && same.remove(admitted)) {
      count--;
      if (same.isEmpty()) {
        byAddress.remove(admitted.address);
      }
    }
  }

  public synchronized int count() {
    return count;
  }

  /** Closes all connections. */
  public void closeAll() {
    List<Admitted> all = new ArrayList<>();
    synchronized (this) {
      byAddress.values().forEach(all::addAll);
    }
    all.forEach(each -> abort(each.channel));
  }

  /**
   * Closes a connection immediately, bypassing the HTTP/2 handler, which would wait for all streams
   * to finish.
   */
  public static void abort(Channel channel) {
    ChannelHandlerContext first = channel.pipeline().firstContext();
    if (first == null) {
      channel.close();
    } else {
      first.close();
    }
  }
}
