package dev.balsa.node;

/**
 * Receives the events of a node, for example for logs and metrics. The node does not depend on it:
 * an exception from an observer is logged once and otherwise ignored.
 */
@FunctionalInterface
public interface NodeObserver {
  /**
   * Called for each event. Must return at once; slow work belongs on a thread of the observer. Each
   * kind of event comes from one thread, in order; different kinds may come at the same time.
   */
  void on(NodeEvent event);
}
