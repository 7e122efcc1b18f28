package dev.balsa.etcd.client;

import com.google.protobuf.Message;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one connection at a time, and replaces it with one to the next address when it fails. Each
 * connection has a new channel, so it resolves the host and obtains the TLS context again.
 * Thread-safe.
 *
 * <p>Ending a connection runs the callbacks of its calls, so it never happens under the lock.
 */
final class SingleConnection implements Endpoints {
  private final ClientSettings settings;
  private final Executor afterConnectTimeout;

  /** Replaced connections that may still have unary calls. */
  private final List<Endpoint> draining = new ArrayList<>();

  /** In random order, rotated so that the next connection uses the first. */
  private final List<InetSocketAddress> addresses = new ArrayList<>();

  private @Nullable Endpoint current;
  private boolean closed;

  SingleConnection(
      List<InetSocketAddress> addresses, ClientSettings settings, Executor afterConnectTimeout) {
    this.settings = settings;
    this.afterConnectTimeout = afterConnectTimeout;
    setAddresses(addresses);
  }

  /** Replaces the addresses for later connections, and keeps the order of those that remain. */
  synchronized void setAddresses(List<InetSocketAddress> all) {
    if (all.isEmpty()) {
      throw new IllegalArgumentException("a client needs at least one endpoint");
    }
    var added = new ArrayList<>(all.stream().distinct().toList());
    added.removeAll(addresses);
    Collections.shuffle(added);
    addresses.retainAll(all);
    addresses.addAll(0, added);
  }

  @Override
  public List<Endpoint> inOrder() {
    Endpoint created;
    synchronized (this) {
      if (current != null) {
        return List.of(current);
      }
      created = new Endpoint(addresses.getFirst(), settings);
      current = created;
      Collections.rotate(addresses, -1);
      if (closed) {
        created.close(); // It has no calls yet.
        return List.of(created);
      }
    }
    created.onDisconnect(() -> replace(created));
    // The kernel accepts connections for a frozen process, so the TCP timeout is not enough.
    afterConnectTimeout.execute(() -> {
      if (!created.hasConnected()) {
        retire(created);
        created.abort("timed out while connecting");
      }
    });
    return List.of(created);
  }

  /** Fails the calls of the current connection, and makes the next call use another address. */
  void failOver() {
    Endpoint abandoned;
    synchronized (this) {
      abandoned = current;
    }
    if (abandoned != null) {
      retire(abandoned);
      abandoned.abort("the client abandoned the connection");
    }
  }

  private void replace(Endpoint endpoint) {
    retire(endpoint);
    endpoint.drain();
  }

  /** Makes the next call open another connection, if the given one is still current. */
  private synchronized void retire(Endpoint endpoint) {
    if (!closed && endpoint.equals(current)) {
      current = null;
      draining.removeIf(Endpoint::isTerminated);
      draining.add(endpoint);
    }
  }

  @Override
  public @Nullable ClientException succeeded(Endpoint endpoint, Message response, boolean isWrite) {
    return null;
  }

  /** A member that is stopping, is a learner or has no leader reports that it is unavailable. */
  @Override
  public void attemptFailed(Endpoint endpoint, ClientException failure) {
    if (failure.code() == Status.Code.UNAVAILABLE
        && !failure.reason().equals("etcdserver: leader changed")) {
      replace(endpoint);
    }
  }

  @Override
  public void callFailed(Endpoint endpoint, ClientException failure) {
    attemptFailed(endpoint, failure);
  }

  @Override
  public void close() {
    List<Endpoint> all;
    synchronized (this) {
      closed = true;
      all = new ArrayList<>(draining);
      if (current != null) {
        all.add(current);
      }
    }
    all.forEach(Endpoint::close);
  }
}
