package dev.balsa.core;

import java.util.List;

/** The events that a server takes in: the input of {@link ConsensusCore#step}. */
public sealed interface Event {
  /** A request of a client, which only a leader takes in. */
  sealed interface FromClient extends Event {
    /**
     * The number of the request.
     *
     * @return chosen by the driver, unique while the server runs
     */
    long id();
  }

  /** A message arrived. */
  record Received(Message message) implements Event {}

  /**
   * The connection to a member has closed. Only a hint: the member may be alive, and a member may
   * die without it.
   */
  record Disconnected(long member) implements Event {}

  /**
   * A client wants commands appended, in this order and next to each other.
   *
   * @param id chosen by the driver, unique while the server runs; comes back in {@link
   *     Effect.Proposed} or {@link Effect.Refused}
   * @param commands at least one
   * @param forwarder the member that passed them on because one of its clients waits for the
   *     commit, {@link HardState#NONE} if the client is one of this server
   */
  record Propose(long id, List<Bytes> commands, long forwarder) implements FromClient {
    /** Commands of a client of this server. */
    public Propose(long id, List<Bytes> commands) {
      this(id, commands, HardState.NONE);
    }

    /**
     * Takes the commands over.
     *
     * @throws IllegalArgumentException if there is none
     */
    public Propose {
      commands = List.copyOf(commands);
      if (commands.isEmpty()) {
        throw new IllegalArgumentException("a proposal has at least one command");
      }
    }
  }

  /**
   * An operator asks for a membership change. Only the leader accepts one, and only one at a time,
   * except that a new change may replace one while its future voters are still catching up.
   *
   * @param id as in {@link Propose}; comes back in {@link Effect.Proposed} for the first
   *     configuration entry of the change, or in {@link Effect.Refused}. The change is complete
   *     when {@link Effect.ConfigurationChanged} has a committed stable configuration with these
   *     members
   */
  record ChangeMembership(long id, MembershipTarget change) implements FromClient {}

  /**
   * A client asks for a linearizable read.
   *
   * @param id as in {@link Propose}; comes back in {@link Effect.ReadReady} or {@link
   *     Effect.Refused}
   * @param byLease whether a lease is enough instead of a round, if the leader holds one
   *     (dissertation §6.4.1)
   */
  record Read(long id, boolean byLease) implements FromClient {
    /** A read that a majority confirms. */
    public Read(long id) {
      this(id, false);
    }
  }

  /**
   * A client asks for a leadership transfer (dissertation §3.10).
   *
   * @param id as in {@link Propose}; comes back in {@link Effect.Transferred} or {@link
   *     Effect.Refused}
   * @param to the next leader, or {@link HardState#NONE} for the one that is most fit
   */
  record TransferLeadership(long id, long to) implements FromClient {}

  /**
   * The disk holds everything up to and including a numbered {@link Effect.Persist}.
   *
   * @param sequence the number; it settles all lower numbers too
   */
  record Persisted(long sequence) implements Event {}

  /**
   * The disk has no room for the next segment or the reserve, so there is little room left. Comes
   * again when the remaining room has changed.
   *
   * @param spareBytes entries that may still be appended, as counted by {@link Entry#sizeBytes()};
   *     terms and votes fit beside them
   */
  record DiskFull(long spareBytes) implements Event {}

  /** The disk has room again. */
  record DiskHasRoom() implements Event {}

  /**
   * A snapshot of this server's own state is durable.
   *
   * @param discardIndex the log may delete its entries up to here; at most the snapshot's index,
   *     and less to keep some for followers slightly behind
   */
  record SnapshotTaken(SnapshotMeta meta, long discardIndex) implements Event {
    /**
     * Checks the index.
     *
     * @throws IllegalArgumentException if it is negative or beyond the snapshot
     */
    public SnapshotTaken {
      if (discardIndex < 0 || discardIndex > meta.index()) {
        throw new IllegalArgumentException(
            "a snapshot of entry " + meta.index() + " does not stand for entry " + discardIndex);
      }
    }
  }

  /** A snapshot that another server sent is durable here (§7). */
  record SnapshotReceived(SnapshotMeta meta) implements Event {}

  /**
   * The sending of a snapshot has ended.
   *
   * @param index lastIncludedIndex of the snapshot
   * @param arrived whether the follower has it durably; if not, the leader tries again later
   */
  record SnapshotSent(long to, long index, boolean arrived) implements Event {}

  /**
   * The answer to {@link Effect.ReadLog}.
   *
   * @param to the follower the entries are for
   * @param fromIndex index asked for
   * @param entries contiguous from {@code fromIndex}; empty if the log no longer holds them
   */
  record LogRead(long to, long fromIndex, List<Entry> entries) implements Event {
    public LogRead {
      entries = List.copyOf(entries);
    }
  }
}
