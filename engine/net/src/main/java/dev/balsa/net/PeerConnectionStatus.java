package dev.balsa.net;

import dev.balsa.node.DurationHistogram;
import java.net.InetSocketAddress;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the state of the connections to one member.
 *
 * @param member the member ID
 * @param address the address of the outbound connection, or else of the last attempt
 * @param state the state of the outbound connection
 * @param connectedSince when the outbound connection was established, or null if there is none
 * @param inbound whether there is an inbound connection from the member
 * @param lastError why the last connection or attempt failed, or null if none has
 * @param lastDrop why a message was last dropped because of its size or a full queue, or null if
 *     none was
 * @param framesOut the number of frames written since startup
 * @param bytesOut the number of bytes written
 * @param framesIn the number of frames received on both connections
 * @param bytesIn the number of bytes received
 * @param dropped the number of messages dropped because the member was unreachable or its queue was
 *     full
 * @param waitingBytes the number of queued bytes
 * @param roundTripMicros the round-trip time of the last ping, or -1 if there is none yet
 * @param roundTrips a live histogram of all ping round-trip times
 */
public record PeerConnectionStatus(
    long member,
    InetSocketAddress address,
    State state,
    @Nullable Instant connectedSince,
    boolean inbound,
    @Nullable String lastError,
    @Nullable String lastDrop,
    long framesOut,
    long bytesOut,
    long framesIn,
    long bytesIn,
    long dropped,
    long waitingBytes,
    long roundTripMicros,
    DurationHistogram roundTrips) {
  /** The state of an outbound connection. */
  public enum State {
    /** Not started, or waiting for the next attempt. */
    WAITING,
    /** A connection attempt is in progress. */
    CONNECTING,
    /** Messages can be sent. */
    CONNECTED,
    /** The last handshake was rejected and will be retried. */
    REJECTED,
    /** The transport is closed. */
    CLOSED
  }
}
