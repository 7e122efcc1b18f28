package dev.balsa.node.turns;

import dev.balsa.node.PeerMessage;
import dev.balsa.node.Transport;

/**
 * Lets a {@link Scheduler} suspend a node that is idle. The consensus loop reports here what the
 * core does not see. All methods run on the consensus thread and do nothing by default.
 */
public interface IdlePolicy {
  /** Never suspends the node. */
  IdlePolicy NONE = new IdlePolicy() {};

  /** Reports a client request. A turn follows. */
  default void requested(long nowNanos) {}

  /** Reports that the leader is suspending its heartbeats. A turn follows. */
  default void received(long from, PeerMessage.Quiesce message) {}

  /** Reports the end of a turn, after its messages were sent. */
  default void turned(Transport transport) {}
}
