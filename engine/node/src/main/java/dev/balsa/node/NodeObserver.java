package dev.balsa.node;

/**
 * Receives the events of a node, for example for logging and metrics. An exception thrown by an
 * observer is logged once and otherwise ignored.
 */
@FunctionalInterface
public interface NodeObserver {
  /**
   * Called for each event. Must not block; move slow work to another thread. Events of one kind are
   * delivered in order on one thread, but different kinds may be delivered concurrently.
   */
  void on(NodeEvent event);
}
