package dev.balsa.net.tcp;

import dev.balsa.net.wire.Frame;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.transport.QueuedMessage;
import org.jspecify.annotations.Nullable;

/** A message queued by {@link TcpTransport#send} and not yet encoded. */
final class Outgoing extends QueuedMessage {
  final Peer peer;

  /** The queue limit of the message's group, or null on a single-group transport. */
  final @Nullable GroupSendQuota groupQuota;

  /** Length of the encoded message. */
  final int bytes;

  /** The next message in the {@link Outbox}. */
  @Nullable Outgoing next;

  Outgoing(
      Peer peer,
      long groupId,
      @Nullable GroupSendQuota groupQuota,
      PeerMessage message,
      int bytes) {
    super(groupId, message, Frame.HEADER_BYTES + bytes);
    this.peer = peer;
    this.groupQuota = groupQuota;
    this.bytes = bytes;
  }
}
