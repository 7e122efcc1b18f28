package dev.balsa.kv.watch;

/** Takes the messages of one {@link WatchStream}. The thread of the hub calls it. */
public interface WatchSink {
  /**
   * Takes a message without blocking. It may call the methods of streams, but neither {@link
   * WatchHub#advance} nor {@link WatchHub#turn}. The answers to {@link WatchStream#create} and
   * {@link WatchStream#cancel} arrive during these calls, also if the sink is not ready.
   */
  void send(WatchResponse response);

  /**
   * Whether the sink has room for a message. After answering false, the sink calls {@link
   * WatchStream#onReady} when it has room again.
   */
  default boolean isReady() {
    return true;
  }
}
