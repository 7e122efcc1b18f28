package dev.balsa.node.agents;

import dev.balsa.core.Effect;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.PeerMessage;

/** The mailboxes of a node's agents. The agent that preallocates segments has none. */
public record Mailboxes(
    Mailbox<ConsensusMessage> consensus,
    Mailbox<Effect.ToLog> logWriter,
    Mailbox<ApplierMessage> applier,
    Mailbox<SnapshotterMessage> snapshotter) {
  /** Creates empty mailboxes. */
  public static Mailboxes of(NodeLimits limits) {
    Mailbox.Limits peers =
        new Mailbox.Limits(limits.queues().peerMessagesMax(), limits.queues().peerBytesMax());
    Mailbox.Limits clients = new Mailbox.Limits(Integer.MAX_VALUE, Long.MAX_VALUE);
    Mailbox.Limits none = new Mailbox.Limits(0, 0);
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
      case PeerMessage.SnapshotChunk chunk ->
          offer(new SnapshotterMessage.Chunk(from, chunk), size);
      case PeerMessage.SnapshotChunkResponse response ->
          offer(new SnapshotterMessage.Response(from, response), size);
      case PeerMessage.SnapshotRequest request ->
          offer(new SnapshotterMessage.Requested(from, request), size);
      case PeerMessage.RepairRequest request ->
          offer(new SnapshotterMessage.RepairRequested(from, request), size);
      case PeerMessage.RepairResponse response ->
          offer(new SnapshotterMessage.RepairAnswered(from, response), size);
      default ->
          consensus.offer(Mailbox.Lane.PEER, new ConsensusMessage.Arrived(from, message), size);
    };
  }

  private Mailbox.Outcome offer(SnapshotterMessage message, long size) {
    return snapshotter.offer(Mailbox.Lane.PEER, message, size);
  }
}
