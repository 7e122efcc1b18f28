package dev.balsa.server.rpc;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Orders tasks so that clients, and the connections of each client, get fair shares of time. The
 * tasks of one connection start in order. Not thread-safe.
 */
final class FairQueue<T> {
  /*
   * This is a variant of the virtual clock algorithm. After a task that ran for a time t while n
   * others waited, its client or connection is ordered as if it arrived n * t later. A cheap read
   * therefore overtakes any number of connections that have run an expensive one, and real time
   * ensures that none of them starves.
   */

  private static class Flow {
    long dueNanos;
    int running;
  }

  private final class Client extends Flow {
    private final Map<Object, Connection> connections = new WeakHashMap<>();
    private final Set<Connection> waiting = new LinkedHashSet<>();
  }

  private final class Connection extends Flow {
    private final Client client;
    private final SequencedSet<Entry> entries = new LinkedHashSet<>();

    Connection(Client client) {
      this.client = client;
    }
  }

  /** A task in the queue. */
  final class Entry {
    final T task;
    private final Connection connection;
    private long startNanos;

    private Entry(T task, Connection connection) {
      this.task = task;
      this.connection = connection;
    }
  }

  private final Map<Object, Client> clients = new WeakHashMap<>();
  private final Set<Client> waiting = new LinkedHashSet<>();
  private final int runningPerClientMax;
  private final int runningPerConnectionMax;

  FairQueue(int runningPerClientMax, int runningPerConnectionMax) {
    this.runningPerConnectionMax = runningPerConnectionMax;
    this.runningPerClientMax = runningPerClientMax;
  }

  /**
   * Adds a task. The client and the connection are referenced weakly.
   *
   * @param nowNanos a monotonic time that is not negative, as for all methods
   */
  Entry add(Object clientKey, Object connectionKey, T task, long nowNanos) {
    Client client = clients.computeIfAbsent(clientKey, _ -> new Client());
    Connection connection =
        client.connections.computeIfAbsent(connectionKey, _ -> new Connection(client));
    if (waiting.add(client)) {
      postpone(client, nowNanos);
    }
    if (client.waiting.add(connection)) {
      postpone(connection, nowNanos);
    }
    Entry entry = new Entry(task, connection);
    connection.entries.add(entry);
    return entry;
  }

  /** Removes a task, unless it has started. */
  void remove(Entry entry) {
    Connection connection = entry.connection;
    if (connection.entries.remove(entry) && connection.entries.isEmpty()) {
      connection.client.waiting.remove(connection);
      if (connection.client.waiting.isEmpty()) {
        waiting.remove(connection.client);
      }
    }
  }

  /** Starts and returns the next task, or returns null if none may run now. */
  @Nullable Entry start(long nowNanos) {
    Connection next = null;
    for (Client client : waiting) {
      if (client.running < runningPerClientMax
          && (next == null || client.dueNanos < next.client.dueNanos)) {
        Connection first = first(client);
        next = first == null ? next : first;
      }
    }
    if (next == null) {
      return null;
    }
    Entry entry = next.entries.getFirst();
    remove(entry);
    entry.startNanos = nowNanos;
    next.running++;
    next.client.running++;
    postpone(next.client, nowNanos);
    return entry;
  }

  private @Nullable Connection first(Client client) {
    Connection first = null;
    for (Connection each : client.waiting) {
      if (each.running < runningPerConnectionMax
          && (first == null || each.dueNanos < first.dueNanos)) {
        first = each;
      }
    }
    return first;
  }

  /** Records that a task has ended. */
  void end(Entry entry, long nowNanos) {
    long nanos = nowNanos - entry.startNanos;
    Connection connection = entry.connection;
    Client client = connection.client;
    connection.running--;
    client.running--;
    postpone(connection, nowNanos + nanos * client.waiting.size());
    postpone(client, nowNanos + nanos * waiting.size());
  }

  private static void postpone(Flow flow, long nanos) {
    flow.dueNanos = Math.max(flow.dueNanos, nanos);
  }
}
