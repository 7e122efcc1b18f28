package dev.balsa.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a server wants done: the output of {@link ConsensusCore#step}, grouped by the part of the
 * driver that does it.
 */
public sealed interface Effect {
  /** For the log writer; must be carried out in order. */
  sealed interface ToLog extends Effect {}

  /** For the network; may be lost, doubled and reordered. */
  sealed interface ToPeer extends Effect {}

  /** For the thread that owns the state machine; must be carried out in order. */
  sealed interface ToStateMachine extends Effect {}

  /** For the client that asked. */
  sealed interface ToClient extends Effect {}

  /** For logs, metrics and the lab. Nothing depends on it. */
  sealed interface ToObserver extends Effect {}

  /**
   * Make this durable, then send, then report {@link Event.Persisted}.
   *
   * @param sequence counts up by one from 1 while the server runs
   * @param hardState term and vote if they changed
   * @param start the new start of the log, if it changed. If the log has this entry, later entries
   *     stay; otherwise the log is empty afterwards. Comes before {@code entries}
   * @param entries contiguous; the first one may lie at or below the end of the log, which then
   *     ends before it: cutting the tail and appending are one write
   * @param thenSend messages that confirm this write, or an earlier one
   */
  record Persist(
      long sequence,
      @Nullable HardState hardState,
      @Nullable LogId start,
      List<Entry> entries,
      List<Message> thenSend)
      implements ToLog {
    /** A write that leaves the start of the log where it is. */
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
   * Read entries that are no longer in memory, for a follower that is far behind; answered by
   * {@link Event.LogRead}.
   *
   * @param bytesMax stop before exceeding this, but return at least one entry
   */
  record ReadLog(long to, long fromIndex, int bytesMax) implements ToLog {}

  /** Send a message now; it claims nothing that is not durable. */
  record Send(Message message) implements ToPeer {}

  /**
   * Send the newest durable snapshot, which is the named one or a later one, to a follower that
   * needs entries the log no longer holds (§7); answered by {@link Event.SnapshotSent} once it is
   * there or given up.
   */
  record SendSnapshot(long to, SnapshotMeta meta) implements ToPeer {}

  /**
   * Replace the state by that of a durable snapshot, before anything that is committed later is
   * applied (§7).
   */
  record RestoreSnapshot(SnapshotMeta meta) implements ToStateMachine {}

  /**
   * Everything up to an index is committed and durable here, and may be applied.
   *
   * @param index never decreases
   */
  record Commit(long index) implements ToStateMachine {}

  /**
   * A read may be answered once the state machine has applied up to an index.
   *
   * @param id as in {@link Event.Read}
   */
  record ReadReady(long id, long readIndex) implements ToStateMachine {}

  /**
   * A proposal was appended, not committed. Whether it commits is known when its index commits:
   * with the same term it is this one, with another it is lost for certain.
   *
   * @param id as in {@link Event.Propose} or {@link Event.ChangeMembership}
   * @param firstIndex index of the first command
   * @param count number of commands, at consecutive indexes
   */
  record Proposed(long id, long firstIndex, int count, long term) implements ToClient {}

  /**
   * A request was refused: nothing happened, and it is safe to try again elsewhere or later.
   *
   * @param id as in the event
   * @param leader the member to ask instead, or {@link HardState#NONE} if unknown
   */
  record Refused(long id, Refusal reason, long leader) implements ToClient {}

  /**
   * A leadership transfer ended.
   *
   * @param id as in {@link Event.TransferLeadership}
   * @param leader the leader now, or {@link HardState#NONE} if unknown
   */
  record Transferred(long id, TransferOutcome outcome, long leader) implements ToClient {}

  /** The server took another role or entered another term. */
  record RoleChanged(RoleName role, long term) implements ToObserver {}

  /**
   * The server knows another leader, or none any more.
   *
   * @param leader the leader of {@code term}, or {@link HardState#NONE}
   */
  record LeaderChanged(long term, long leader) implements ToObserver {}

  /**
   * Another configuration is in force, or one is known to be committed and durable here.
   *
   * @param index index of the entry it stands in, or of the snapshot it is known from
   */
  record ConfigurationChanged(long index, Configuration configuration, boolean committed)
      implements ToObserver {}

  /**
   * This server has no place in the cluster any more and takes no part in elections. The driver may
   * stop it for good.
   *
   * @param index index of the committed configuration that says so
   */
  record Removed(long index) implements ToObserver {}

  /**
   * The log of this server lacks an entry that it once acknowledged as durable: its disk lost data,
   * or an old copy of its data directory was put back. The driver must stop it at once and for
   * good. A majority may have counted on that entry, so a vote of this server could lose committed
   * entries.
   *
   * @param matchIndex the last entry that it had acknowledged
   * @param leader the leader that has the acknowledgement
   */
  record EntriesLost(long matchIndex, long leader) implements ToObserver {}

  /**
   * Something rare and worth counting happened.
   *
   * @param mark the path
   */
  record Noted(Mark mark) implements ToObserver {}
}
