package dev.balsa.node.turns;

import dev.balsa.node.PeerMessage;
import dev.balsa.node.Transport;

/**
 * Lets a {@link Scheduler} suspend an idle node. The consensus loop uses it to report activity that
 * is not visible to the core. All methods run on the consensus thread and do nothing by default.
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
