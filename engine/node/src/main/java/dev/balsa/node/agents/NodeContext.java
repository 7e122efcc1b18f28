package dev.balsa.node.agents;

import dev.balsa.node.NanoClock;
import dev.balsa.node.Transport;

/**
 * The components shared by the agents of one node.
 *
 * @param mailboxes the queues between the agents
 * @param transport the transport to other members
 * @param observers the node's counters and observers
 * @param clock the node's clock
 * @param lifecycle the node's running state
 * @param unsynced the entries that are on their way to the disk
 */
public record NodeContext(
    Mailboxes mailboxes,
    Transport transport,
    Observers observers,
    NanoClock clock,
    Lifecycle lifecycle,
    UnsyncedEntries unsynced) {
  /** Creates the context of a starting node, which has no unsynced entries. */
  public NodeContext(
      Mailboxes mailboxes,
      Transport transport,
      Observers observers,
      NanoClock clock,
      Lifecycle lifecycle) {
    this(
        mailboxes,
        transport,
        observers,
        clock,
        lifecycle,
        new UnsyncedEntries(mailboxes.snapshotter()));
  }

  /** Returns a copy with another clock. */
  public NodeContext withClock(NanoClock newClock) {
    return new NodeContext(mailboxes, transport, observers, newClock, lifecycle, unsynced);
  }
}
