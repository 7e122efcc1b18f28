package dev.balsa.kv.watch;

/** Receives the messages of one {@link WatchStream}. Its methods are called on the hub's thread. */
public interface WatchSink {
  /**
   * Accepts a message without blocking. It may call stream methods, but not {@link
   * WatchHub#advance} or {@link WatchHub#turn}. Responses to {@link WatchStream#create} and {@link
   * WatchStream#cancel} are delivered during those calls, even if the sink is not ready.
   */
  void send(WatchResponse response);

  /**
   * Returns whether the sink can accept a message. After returning false, the sink must call {@link
   * WatchStream#onReady} when it is ready again.
   */
  default boolean isReady() {
    return true;
  }
}
