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

  /**
   * Prepares to {@link #send} the given events, or declines them. A sink that declines must not be
   * ready until it calls {@link WatchStream#onReady}; the same watcher's events are then read and
   * offered again.
   */
  default boolean reserve(WatchResponse.Events events) {
    return true;
  }

  /**
   * Returns how much memory the sink has to spare, from 0 for none to 1 for plenty. The batches of
   * a watcher that catches up shrink in proportion, down to a sixteenth.
   */
  default double spareMemory() {
    return 1;
  }

  /**
   * Returns whether the sink accepts a large revision in {@linkplain WatchResponse.Events#partial
   * parts}. Otherwise the stream collects them, which takes memory in proportion to the revision.
   */
  default boolean acceptsParts() {
    return false;
  }

  /**
   * Reports that events could not be read, usually because a table is corrupt. Nothing is lost:
   * unless the sink closes the stream, the hub tries again with its next view.
   */
  default void onReadFailure(Throwable failure) {}
}
