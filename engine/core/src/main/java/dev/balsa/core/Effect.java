package dev.balsa.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An action that the core requests from its driver. Effects are the output of {@link
 * ConsensusCore#step} and are grouped by the component that executes them.
 */
public sealed interface Effect {
  /** An effect for the log writer. These effects must be executed in order. */
  sealed interface ToLog extends Effect {}

  /** An effect for the transport. Messages may be lost, duplicated or reordered. */
  sealed interface ToPeer extends Effect {}

  /**
   * An effect for the thread that owns the state machine. These effects must be executed in order.
   */
  sealed interface ToStateMachine extends Effect {}

  /** A response to a client request. */
  sealed interface ToClient extends Effect {}

  /** A notification for logs, metrics and the lab. The protocol does not depend on it. */
  sealed interface ToObserver extends Effect {}

  /**
   * Requests a write to stable storage. The driver makes the write durable, then sends the
   * messages, then reports {@link Event.Persisted}.
   *
   * @param sequence the number of the write, counted from 1 since the server started
   * @param hardState the term and vote, if they changed
   * @param start the new start of the log, if it changed; applied before {@code entries}. If the
   *     log contains this entry, the entries after it are retained; otherwise the log becomes empty
   * @param entries contiguous entries; existing entries at or after the index of the first one are
   *     truncated in the same write
   * @param thenSend the messages that acknowledge this write or an earlier one
   */
  record Persist(
      long sequence,
      @Nullable HardState hardState,
      @Nullable LogId start,
      List<Entry> entries,
      List<Message> thenSend)
      implements ToLog {
    /** Creates a write that does not change the start of the log. */
    public Persist(
        long sequence, @Nullable HardState hardState, List<Entry> entries, List<Message> thenSend) {
      this(sequence, hardState, null, entries, thenSend);
    }

    public Persist {
      entries = List.copyOf(entries);
      thenSend = List.copyOf(thenSend);
    }
  }

  /**
   * Requests entries that are no longer in memory, for a lagging follower. The driver responds with
   * {@link Event.LogRead}.
   *
   * @param bytesMax the size limit; at least one entry is returned even if it exceeds the limit
   */
  record ReadLog(long to, long fromIndex, int bytesMax) implements ToLog {}

  /** Sends a message immediately. The message depends only on state that is already durable. */
  record Send(Message message) implements ToPeer {}

  /**
   * Sends the latest durable snapshot (the given one or a later one) to a follower that needs
   * compacted entries (§7). The driver reports {@link Event.SnapshotSent} when the transfer
   * succeeds or fails.
   */
  record SendSnapshot(long to, SnapshotMeta meta) implements ToPeer {}

  /** Restores the state machine from a durable snapshot before any later entry is applied (§7). */
  record RestoreSnapshot(SnapshotMeta meta) implements ToStateMachine {}

  /**
   * Reports that all entries up to an index are committed and may be applied. They are locally
   * durable, except on a leader, where up to {@link Settings#unsyncedBytesMax} of them may be in
   * writes that have not completed. The driver then takes them from the {@link Persist}.
   *
   * @param index the commit index, which never decreases
   */
  record Commit(long index) implements ToStateMachine {}

  /**
   * Reports that a read may be served once the state machine has applied the read index, or any
   * entry of a later term than this leader's. The read index may exceed the commit index, and its
   * entry may never commit (docs/design/consensus.md#linearizable-reads).
   *
   * @param id the ID from {@link Event.Read}
   */
  record ReadReady(long id, long readIndex) implements ToStateMachine {}

  /**
   * Reports that a proposal was appended but is not yet committed. The outcome is known when its
   * index commits: the proposal succeeded if that entry has the same term, and is definitely lost
   * otherwise.
   *
   * @param id the ID from {@link Event.Propose}, {@link Event.ChangeMembership} or {@link
   *     Event.RaiseLevel}
   * @param firstIndex the index of the first command
   * @param count the number of commands, which have consecutive indexes
   */
  record Proposed(long id, long firstIndex, int count, long term) implements ToClient {}

  /**
   * Reports that a request was rejected. It had no effect and can be retried later or on another
   * member.
   *
   * @param id the ID of the request
   * @param leader the member to redirect to, or {@link HardState#NONE} if unknown
   */
  record Rejected(long id, Rejection reason, long leader) implements ToClient {}

  /**
   * Reports the outcome of a leadership transfer.
   *
   * @param id the ID from {@link Event.TransferLeadership}
   * @param leader the current leader, or {@link HardState#NONE} if unknown
   */
  record Transferred(long id, TransferOutcome outcome, long leader) implements ToClient {}

  /** Reports that the server's role or term changed. */
  record RoleChanged(RoleName role, long term) implements ToObserver {}

  /**
   * Reports that the leader changed or is no longer known.
   *
   * @param leader the leader of {@code term}, or {@link HardState#NONE}
   */
  record LeaderChanged(long term, long leader) implements ToObserver {}

  /**
   * Reports that a configuration took effect, or that it is committed and locally durable.
   *
   * @param index the index of the entry or snapshot that contains it
   */
  record ConfigurationChanged(long index, Configuration configuration, boolean committed)
      implements ToObserver {}

  /**
   * Reports that this server was removed from the cluster and no longer participates in elections.
   * The driver may stop it permanently.
   *
   * @param index the index of the committed configuration that excludes it
   */
  record Removed(long index) implements ToObserver {}

  /**
   * Reports that the log is missing an entry that this server acknowledged as durable, because the
   * disk lost data or an old copy of the data directory was restored. The driver must stop the
   * server immediately and permanently. The entry may have been counted toward a majority, so a
   * vote from this server could lose committed entries.
   *
   * @param matchIndex the last index that the server acknowledged
   * @param leader the leader that received the acknowledgment
   */
  record EntriesLost(long matchIndex, long leader) implements ToObserver {}

  /**
   * Reports that a rare code path was taken.
   *
   * @param path the code path
   */
  record Noted(RarePath path) implements ToObserver {}
}
