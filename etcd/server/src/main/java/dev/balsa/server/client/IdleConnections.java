package dev.balsa.server.client;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Connections to one endpoint, kept for its next requests. Safe for use by many threads. */
final class IdleConnections implements AutoCloseable {
  private final Deque<HttpConnection> connections = new ArrayDeque<>();
  private boolean closed;

  /** The one that was used last and is alive, or null if there is none. */
  @Nullable HttpConnection take() {
    while (true) {
      HttpConnection connection = last();
      if (connection == null || connection.isAlive()) {
        return connection;
      }
      connection.close();
    }
  }

  private synchronized @Nullable HttpConnection last() {
    return connections.pollLast();
  }

  /** Keeps a connection whose answer was read. */
  synchronized void give(HttpConnection connection) {
    if (closed || !connection.isAlive()) {
      connection.close();
    } else {
      connections.addLast(connection);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    connections.forEach(HttpConnection::close);
    connections.clear();
  }
}
