package dev.balsa.node;

import dev.balsa.core.Configuration;

/**
 * Sends messages between nodes. Messages may be lost and reordered; the node does not rely on the
 * order of a connection. Messages of the consensus cores may also be duplicated, but a forwarded
 * request arrives at most once: a transport that does not know whether it was delivered drops it.
 * Safe for use by many threads.
 */
public interface Transport extends AutoCloseable {
  /**
   * Starts receiving. Called once, before the first {@link #send}.
   *
   * @param receiver called from any thread; must not block
   * @throws java.io.UncheckedIOException if the transport cannot listen on its address
   */
  void start(Receiver receiver);

  /**
   * Sends a message without blocking. Drops it if the member cannot be reached or too many messages
   * wait for it.
   */
  void send(long to, PeerMessage message);

  /**
   * Whether there is a connection to a member now. Without one, requests wait instead of being sent
   * and lost, so that their clients do not get "unknown" as an answer.
   */
  default boolean isConnected(long member) {
    return true;
  }

  /**
   * Sets the members, with their addresses as far as the log has them. A transport with fixed
   * addresses may ignore this. Called by the consensus thread; must not block.
   */
  default void members(Configuration configuration) {}

  /** Stops receiving and sending and frees the address. Idempotent. */
  @Override
  void close();

  /** Receives the messages of other members. */
  interface Receiver {
    /** A message arrived from an authenticated member. */
    void received(long from, PeerMessage message);

    /** The connection to a member was lost; answers to earlier messages may never come. */
    default void disconnected(long member) {}
  }
}
