package dev.balsa.node.turns;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.node.FrozenState;
import dev.balsa.node.PeerMessage;

/** Mail for the snapshotter. */
public sealed interface SnapshotMail {
  /**
   * Write a frozen state.
   *
   * @param keptBytes bytes of the log to keep before it
   */
  record Take(SnapshotMeta meta, FrozenState state, long keptBytes) implements SnapshotMail {}

  /** The writing of a snapshot has ended. */
  enum Written implements SnapshotMail {
    OVER
  }

  /**
   * Space is scarce: delete all of the log that the newest snapshot replaces.
   *
   * @param appliedIndex last entry applied here; a newer snapshot, which is just arriving, does not
   *     count
   */
  record Discard(long appliedIndex) implements SnapshotMail {}

  /**
   * Ask another member for a snapshot.
   *
   * @param afterIndex last entry of this member's own snapshot
   */
  record Fetch(long from, long afterIndex) implements SnapshotMail {}

  /** Another member asks for a snapshot. */
  record Wanted(long from, PeerMessage.SnapshotWanted wish) implements SnapshotMail {}

  /** Send the newest snapshot to a follower. */
  record Send(long to) implements SnapshotMail {}

  /** This member does not lead any more, so others send snapshots to the followers. */
  enum Deposed implements SnapshotMail {
    DEPOSED
  }

  /** A chunk of a snapshot arrived from another member. */
  record Chunk(long from, PeerMessage.SnapshotChunk chunk) implements SnapshotMail {}

  /** Another member acknowledged chunks of a snapshot. */
  record Response(long from, PeerMessage.SnapshotChunkResponse response) implements SnapshotMail {}

  /** The connection to a member was lost. */
  record Lost(long member) implements SnapshotMail {}
}
