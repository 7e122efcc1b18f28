package dev.balsa.node.agents;

import dev.balsa.core.Event;
import dev.balsa.node.PeerMessage;

/** A message for the consensus loop. */
public sealed interface ConsensusMessage
    permits ConsensusMessage.Arrived, ConsensusMessage.Lost, ConsensusMessage.Done, NodeRequest {
  /**
   * Returns whether this message contains commands, which a leader defers until its last write is
   * durable.
   */
  default boolean isProposal() {
    return false;
  }

  /** A message from another member. */
  record Arrived(long from, PeerMessage message) implements ConsensusMessage {
    @Override
    public boolean isProposal() {
      return message instanceof PeerMessage.ForwardedProposal;
    }
  }

  /** The connection to a member was lost. */
  record Lost(long member) implements ConsensusMessage {}

  /** An event from the log writer or the snapshotter. */
  record Done(Event event) implements ConsensusMessage {}
}
