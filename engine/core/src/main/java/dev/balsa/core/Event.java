package dev.balsa.core;

import java.util.List;

/** An input to {@link ConsensusCore#step}. */
public sealed interface Event {
  /** A client request. Only the leader accepts client requests. */
  sealed interface FromClient extends Event {
    /**
     * Returns the request ID, which the driver assigns and which is unique until the server
     * restarts.
     */
    long id();
  }

  /** Reports that a message was received. */
  record Received(Message message) implements Event {}

  /**
   * Reports that the connection to a member closed. This is only a hint: the member may still be
   * running, and a member may fail without this event.
   */
  record Disconnected(long member) implements Event {}

  /**
   * A request to append commands as consecutive entries, in the given order.
   *
   * @param id assigned by the driver and unique until the server restarts; returned in {@link
   *     Effect.Proposed} or {@link Effect.Rejected}
   * @param commands one or more commands
   * @param forwarder the member that forwarded the commands and whose client is waiting for the
   *     commit, or {@link HardState#NONE} for a local client
   * @param mayUseReserve whether the commands are accepted while disks are full, as long as they
   *     fit in the space that remains
   */
  record Propose(long id, List<Bytes> commands, long forwarder, boolean mayUseReserve)
      implements FromClient {
    /** Creates a proposal that is rejected while disks are full. */
    public Propose(long id, List<Bytes> commands, long forwarder) {
      this(id, commands, forwarder, false);
    }

    /** Creates a proposal from a local client. */
    public Propose(long id, List<Bytes> commands) {
      this(id, commands, HardState.NONE);
    }

    /**
     * Copies the list of commands.
     *
     * @throws IllegalArgumentException if the list is empty
     */
    public Propose {
      commands = List.copyOf(commands);
      if (commands.isEmpty()) {
        throw new IllegalArgumentException("a proposal must have at least one command");
      }
    }
  }

  /**
   * A request for a membership change. The leader accepts one change at a time, but a new change
   * may replace one whose future voters are still catching up.
   *
   * @param id as in {@link Propose}; returned in {@link Effect.Proposed} for the first
   *     configuration entry of the change, or in {@link Effect.Rejected}. The change is complete
   *     when {@link Effect.ConfigurationChanged} reports a committed, stable configuration with the
   *     target members
   */
  record ChangeMembership(long id, MembershipTarget change) implements FromClient {}

  /**
   * A request to raise the {@linkplain ClusterLevel cluster level}, which the leader accepts only
   * while no membership change is in progress. The driver must check the members' builds first.
   *
   * @param id as in {@link Propose}; returned in {@link Effect.Proposed} for the configuration
   *     entry, or in {@link Effect.Rejected}
   * @param level the new level; {@link Rejection#NO_CHANGE} if the committed level is not lower
   */
  record RaiseLevel(long id, int level) implements FromClient {
    /**
     * Validates the level.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public RaiseLevel {
      ClusterLevel.check(level);
    }
  }

  /**
   * A request for a linearizable read.
   *
   * @param id as in {@link Propose}; returned in {@link Effect.ReadReady} or {@link
   *     Effect.Rejected}
   * @param forwarder the member that forwarded the read, or {@link HardState#NONE} for a local
   *     client
   * @param forwarderTerm the forwarder's currentTerm at some time after the read began, or 0. If it
   *     is the leader's term, it counts as that member's confirmation
   *     (docs/design/consensus.md#linearizable-reads)
   */
  record Read(long id, long forwarder, long forwarderTerm) implements FromClient {

    /** Creates a read from a local client. */
    public Read(long id) {
      this(id, HardState.NONE, 0);
    }
  }

  /**
   * A request for a leadership transfer (dissertation §3.10).
   *
   * @param id as in {@link Propose}; returned in {@link Effect.Transferred} or {@link
   *     Effect.Rejected}
   * @param to the target, or {@link HardState#NONE} to select the most suitable voter
   */
  record TransferLeadership(long id, long to) implements FromClient {}

  /**
   * Reports that an {@link Effect.Persist} and all earlier ones are durable.
   *
   * @param sequence the sequence number of the write
   */
  record Persisted(long sequence) implements Event {}

  /**
   * Reports that the disk is nearly full: there is no space for the next segment or snapshot. The
   * event is repeated when the remaining space changes.
   *
   * @param spareBytes the total {@link Entry#sizeBytes()} that can still be appended; terms and
   *     votes do not count toward it
   */
  record DiskFull(long spareBytes) implements Event {}

  /** Reports that the disk is no longer full. */
  record DiskHasRoom() implements Event {}

  /**
   * Reports whether the state machine is unable to apply entries. While it is, this server has the
   * lowest priority for leadership transfers, so it hands leadership to a server that is not
   * stalled, and receives it only on request.
   */
  record Stalled(boolean isStalled) implements Event {}

  /**
   * Reports that a snapshot of the local state machine is durable.
   *
   * @param discardIndex the last index that may be discarded from the log; at most the snapshot's
   *     index, or lower to retain entries for slightly lagging followers
   * @param needsSpace whether a leader must discard even the entries that a follower lacks after it
   *     has received a snapshot, so that the follower needs another one
   */
  record SnapshotTaken(SnapshotMeta meta, long discardIndex, boolean needsSpace) implements Event {
    /**
     * Validates the index.
     *
     * @throws IllegalArgumentException if it is negative or greater than the snapshot's index
     */
    public SnapshotTaken {
      if (discardIndex < 0 || discardIndex > meta.index()) {
        throw new IllegalArgumentException(
            "a snapshot at index " + meta.index() + " does not include entry " + discardIndex);
      }
    }
  }

  /** Reports that a snapshot received from another server is durable locally (§7). */
  record SnapshotReceived(SnapshotMeta meta) implements Event {}

  /**
   * Reports the outcome of sending a snapshot.
   *
   * @param index the lastIncludedIndex of the snapshot
   * @param arrived whether the follower stored it durably; if not, the leader retries later
   */
  record SnapshotSent(long to, long index, boolean arrived) implements Event {}

  /**
   * The response to {@link Effect.ReadLog}.
   *
   * @param to the follower that needs the entries
   * @param fromIndex the requested index
   * @param entries contiguous entries starting at {@code fromIndex}; empty if they have been
   *     compacted
   */
  record LogRead(long to, long fromIndex, List<Entry> entries) implements Event {
    public LogRead {
      entries = List.copyOf(entries);
    }
  }
}
