package dev.balsa.node.turns;

import dev.balsa.core.Effect;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.PeerMessage;

/** The mailboxes of a node's agents. The agent that preallocates segments has none. */
public record Mailboxes(
    Mailbox<ConsensusMail> consensus,
    Mailbox<Effect.ToLog> logWriter,
    Mailbox<ApplierMail> applier,
    Mailbox<SnapshotMail> snapshotter) {
  /** Creates empty mailboxes. */
  public static Mailboxes of(NodeLimits limits) {
    Mailbox.Bounds peers =
        new Mailbox.Bounds(limits.queues().peerMessagesMax(), limits.queues().peerBytesMax());
    Mailbox.Bounds clients = new Mailbox.Bounds(Integer.MAX_VALUE, Long.MAX_VALUE);
    Mailbox.Bounds none = new Mailbox.Bounds(0, 0);
    return new Mailboxes(
        new Mailbox<>(peers, clients),
        new Mailbox<>(),
        new Mailbox<>(none, clients),
        new Mailbox<>(peers, none));
  }

  /** Adds a message from another member to the mailbox of its agent. */
  public Mailbox.Outcome offer(long from, PeerMessage message) {
    long size = message.memoryBytes();
    return switch (message) {
      case PeerMessage.SnapshotChunk chunk -> offer(new SnapshotMail.Chunk(from, chunk), size);
      case PeerMessage.SnapshotChunkResponse response ->
          offer(new SnapshotMail.Response(from, response), size);
      case PeerMessage.SnapshotWanted wish -> offer(new SnapshotMail.Wanted(from, wish), size);
      default -> consensus.offer(Mailbox.Lane.PEER, new ConsensusMail.Arrived(from, message), size);
    };
  }

  private Mailbox.Outcome offer(SnapshotMail piece, long size) {
    return snapshotter.offer(Mailbox.Lane.PEER, piece, size);
  }
}
