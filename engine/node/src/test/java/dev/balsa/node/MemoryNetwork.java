package dev.balsa.node;

import dev.balsa.core.Configuration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An in-process network that delivers messages synchronously. It can partition links in either
 * direction and drop selected messages. Thread-safe.
 */
public final class MemoryNetwork {
  private record Link(long from, long to) {}

  private final Map<Long, Endpoint> endpoints = new ConcurrentHashMap<>();
  private final Set<Link> cut = ConcurrentHashMap.newKeySet();
  private final Set<Predicate<PeerMessage>> losing = ConcurrentHashMap.newKeySet();

  private volatile Consumer<PeerMessage> watcher = message -> {};

  /** Returns a new transport for a member, replacing its previous one. */
  public Transport transport(long member) {
    return transport(member, Build.current());
  }

  /** Returns a new transport for a member that runs the given build. No build is rejected. */
  public Transport transport(long member, Build build) {
    return new Endpoint(member, build);
  }

  /** Drops all further messages from one member to another. */
  public void cut(long from, long to) {
    cut.add(new Link(from, to));
  }

  /** Drops all further messages to and from a member, while its connections appear to stay open. */
  public void isolate(long member) {
    for (long other : endpoints.keySet()) {
      cut(member, other);
      cut(other, member);
    }
  }

  /** Drops all further messages that match the predicate. */
  public void lose(Predicate<PeerMessage> kind) {
    losing.add(kind);
  }

  /** Passes all further messages to a watcher before they are delivered or dropped. */
  public void watch(Consumer<PeerMessage> newWatcher) {
    watcher = newWatcher;
  }

  /** Returns the configurations that a running member has given to its transport, in order. */
  public List<Configuration> configurations(long member) {
    return List.copyOf(Objects.requireNonNull(endpoints.get(member)).configurations);
  }

  /** Removes all partitions and drop rules. */
  public void heal() {
    cut.clear();
    losing.clear();
  }

  private final class Endpoint implements Transport {
    private final long member;
    private final Build build;
    private final List<Configuration> configurations = new CopyOnWriteArrayList<>();
    private volatile Receiver receiver = (from, message) -> {};

    Endpoint(long member, Build build) {
      this.build = build;
      this.member = member;
    }

    @Override
    public void start(Receiver newReceiver) {
      receiver = newReceiver;
      endpoints.put(member, this);
    }

    @Override
    public void send(long to, PeerMessage message) {
      watcher.accept(message);
      Endpoint other = endpoints.get(to);
      if (other != null
          && isOpen()
          && !cut.contains(new Link(member, to))
          && losing.stream().noneMatch(kind -> kind.test(message))) {
        other.receiver.received(member, message);
      }
    }

    @Override
    public void members(Configuration configuration) {
      configurations.add(configuration);
    }

    @Override
    public boolean isConnected(long other) {
      return endpoints.containsKey(other);
    }

    @Override
    public @Nullable Build build(long other) {
      Endpoint endpoint = endpoints.get(other);
      return endpoint == null ? null : endpoint.build;
    }

    private boolean isOpen() {
      return endpoints.get(member) == this;
    }

    @Override
    public void close() {
      if (endpoints.remove(member, this)) {
        for (Endpoint other : new HashSet<>(endpoints.values())) {
          other.receiver.disconnected(member);
        }
      }
    }
  }
}
