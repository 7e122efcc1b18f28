package dev.balsa.net;

/** Watches a transport, for logs and for the lab. */
@FunctionalInterface
public interface NetListener {
  /** Watches nothing. */
  NetListener NONE = event -> {};

  /**
   * Receives an event. Must return at once. Called by the transport's thread, and by another one
   * for events about certificates.
   */
  void on(NetEvent event);
}
