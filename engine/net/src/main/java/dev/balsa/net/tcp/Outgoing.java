package dev.balsa.net.tcp;

import dev.balsa.net.wire.Frame;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.transport.QueuedMessage;
import org.jspecify.annotations.Nullable;

/** A message on its way from {@link TcpTransport#send} to a frame. */
final class Outgoing extends QueuedMessage {
  final Peer peer;

  /** The queue limit of its group, or null if there is one group only. */
  final @Nullable GroupSendQuota groupQuota;

  /** Length of the encoded message. */
  final int bytes;

  /** Link of {@link Outbox}. */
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
