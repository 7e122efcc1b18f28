package dev.balsa.node;

import dev.balsa.core.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages between nodes. Messages may be lost or reordered. Consensus messages may also be
 * duplicated, but a forwarded request must be delivered at most once: if delivery is uncertain, the
 * transport drops it. Thread-safe.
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
   * Sends a message without blocking. Drops the message if the member is unreachable or its send
   * queue is full.
   */
  void send(long to, PeerMessage message);

  /**
   * Returns whether the member is currently connected. While it is not, requests are held rather
   * than sent and lost, which avoids "unknown" outcomes.
   */
  default boolean isConnected(long member) {
    return true;
  }

  /**
   * Returns the build that a member named in the handshake of its current connection, or null if it
   * is not connected or the transport does not exchange builds. The cluster level cannot be raised
   * while a member's build is unknown. Must not block.
   */
  default @Nullable Build build(long member) {
    return null;
  }

  /**
   * Reports that a cluster level is in force, so that members with older builds can be rejected.
   * The level of a configuration passed to {@link #members} may still be rolled back; this one is
   * committed and recorded. Called from any thread; must not block.
   */
  default void level(int level) {}

  /**
   * Updates the members and any addresses recorded in the log. A transport with fixed addresses may
   * ignore this call. Called on the consensus thread; must not block.
   */
  default void members(Configuration configuration) {}

  /** Stops receiving and sending, and releases the address. Idempotent. */
  @Override
  void close();

  /** Receives the messages of other members. */
  interface Receiver {
    /** Called when a message arrives from an authenticated member. */
    void received(long from, PeerMessage message);

    /**
     * Called when the connection to a member is lost. Responses to earlier messages may never
     * arrive.
     */
    default void disconnected(long member) {}

    /**
     * Called when an authenticated member of this cluster reports a level in force that this
     * member's build does not support. A node then stops.
     */
    default void levelUnsupported(int level) {}

    /**
     * Returns the index of the latest configuration if it is committed and excludes the given
     * member, and otherwise 0. Must not block.
     */
    default long absentSince(long member) {
      return 0;
    }
  }
}
