package dev.balsa.net;

/** Receives the events of a transport. */
@FunctionalInterface
public interface NetListener {
  /** A listener that ignores all events. */
  NetListener NONE = event -> {};

  /**
   * Called for each event. Must not block. Certificate events are reported on a separate thread,
   * and all others on the transport thread.
   */
  void on(NetEvent event);
}
