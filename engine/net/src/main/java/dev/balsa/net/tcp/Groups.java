package dev.balsa.net.tcp;

import dev.balsa.node.Transport;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The Raft groups that a transport serves, and their receivers. Thread-safe. */
final class Groups {
  private final ConcurrentMap<Long, Transport.Receiver> receivers = new ConcurrentHashMap<>();
  private final boolean many;
  private final int groupsMax;

  private Groups(boolean many, int most) {
    this.many = many;
    this.groupsMax = most;
  }

  /** Returns a registry for a single-group transport. */
  public static Groups one() {
    return new Groups(false, 1);
  }

  /** Returns a registry for a multi-group transport. */
  public static Groups many(int most) {
    return new Groups(true, most);
  }

  /**
   * Returns whether this is a multi-group transport, which tolerates messages for unknown groups.
   */
  boolean isMultiGroup() {
    return many;
  }

  /**
   * Registers a group.
   *
   * @throws IllegalStateException if it is already registered or the limit is reached
   */
  public synchronized void add(long group, Transport.Receiver receiver) {
    if (receivers.containsKey(group)) {
      throw new IllegalStateException("group " + group + " is already served");
    }
    if (receivers.size() >= groupsMax) {
      throw new IllegalStateException(
          groupsMax
              + " groups are served, and groupsMax is "
              + groupsMax
              + "; close some groups or raise the limit");
    }
    receivers.put(group, receiver);
  }

  /** Unregisters a group and returns whether it was registered. */
  public synchronized boolean remove(long group) {
    return receivers.remove(group) != null;
  }

  /** Returns the receiver for a group, or null if the group is not served. */
  Transport.@Nullable Receiver of(long group) {
    return receivers.get(group);
  }

  void forEach(Consumer<Transport.Receiver> action) {
    receivers.values().forEach(action);
  }

  public int size() {
    return receivers.size();
  }
}
