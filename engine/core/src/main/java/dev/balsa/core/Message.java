package dev.balsa.core;

import java.util.List;

/**
 * A message between servers. There is one record for each RPC in the Raft paper and one for each
 * response.
 */
public sealed interface Message {
  /** Returns the sender's ID. */
  long from();

  /** Returns the receiver's ID. */
  long to();

  /** Returns the sender's currentTerm. */
  long term();

  /** Returns the total size of the entries in this message, in bytes. */
  default long entriesBytes() {
    return this instanceof AppendEntries append ? Entry.sizeBytes(append.entries()) : 0;
  }

  /**
   * Returns whether this message may overtake messages with payloads. Elections and heartbeats must
   * not be delayed by a saturated link. See also {@link AppendEntries#withoutPosition}.
   */
  default boolean isUrgent() {
    return !(this instanceof AppendEntries append) || append.entries().isEmpty();
  }

  /**
   * Checks whether the sender could win an election, without starting one (dissertation §9.6). The
   * receiver's state does not change.
   *
   * @param term the sender's currentTerm; the election would be for {@code term + 1}
   * @param lastLogIndex the index of the sender's last log entry
   * @param lastLogTerm the term of the sender's last log entry
   */
  record PreVote(long from, long to, long term, long lastLogIndex, long lastLogTerm)
      implements Message {}

  /**
   * The response to {@link PreVote}.
   *
   * @param term the responder's currentTerm
   * @param requestTerm the {@code term} of the request, used to detect stale responses
   * @param absentSince the index of a committed configuration that excludes the requester, or 0 if
   *     there is none
   * @param diskMillis the responder's disk write latency
   */
  record PreVoteResponse(
      long from,
      long to,
      long term,
      long requestTerm,
      boolean granted,
      long absentSince,
      int diskMillis)
      implements Message {
    /** Creates a response with no removal index and zero disk latency. */
    public PreVoteResponse(long from, long to, long term, long requestTerm, boolean granted) {
      this(from, to, term, requestTerm, granted, 0, 0);
    }
  }

  /**
   * Invoked by candidates to gather votes (§5.2).
   *
   * @param byTransfer whether the election is for a leadership transfer, in which case voters
   *     process the request even if there is an active leader (dissertation §4.2.3)
   */
  record RequestVote(
      long from, long to, long term, long lastLogIndex, long lastLogTerm, boolean byTransfer)
      implements Message {
    /** Creates a request for an ordinary election. */
    public RequestVote(long from, long to, long term, long lastLogIndex, long lastLogTerm) {
      this(from, to, term, lastLogIndex, lastLogTerm, false);
    }
  }

  /**
   * Instructs the receiver to start an election immediately, for a leadership transfer
   * (dissertation §3.10).
   */
  record TimeoutNow(long from, long to, long term) implements Message {}

  /** The response to {@link RequestVote}. It is valid only for its term. */
  record RequestVoteResponse(long from, long to, long term, boolean granted) implements Message {}

  /**
   * Invoked by the leader to replicate log entries (§5.3); also used as a heartbeat.
   *
   * @param prevLogIndex the index of the entry immediately preceding the new ones
   * @param prevLogTerm the term of that entry
   * @param entries the entries to store, contiguous from {@code prevLogIndex + 1}; empty for a
   *     heartbeat
   * @param leaderCommit the leader's commitIndex
   * @param round the leader's heartbeat round in this term; a response that echoes it confirms
   *     leadership (dissertation §6.4)
   * @param matchIndex the last index that the receiver has acknowledged to this leader as durable,
   *     or 0; a receiver that is missing any of these entries has lost data
   * @param durableIndex an index up to which the leader's log is durable, if the leader and the
   *     receiver are a quorum and the receiver's clients are waiting; otherwise 0
   *     (docs/design/consensus.md#commits-at-a-follower)
   */
  record AppendEntries(
      long from,
      long to,
      long term,
      long prevLogIndex,
      long prevLogTerm,
      List<Entry> entries,
      long leaderCommit,
      long round,
      long matchIndex,
      long durableIndex)
      implements Message {
    /** Creates a request with a {@code matchIndex} and a {@code durableIndex} of 0. */
    public AppendEntries(
        long from,
        long to,
        long term,
        long prevLogIndex,
        long prevLogTerm,
        List<Entry> entries,
        long leaderCommit,
        long round) {
      this(from, to, term, prevLogIndex, prevLogTerm, entries, leaderCommit, round, 0, 0);
    }

    /**
     * Returns a heartbeat for the same round that passes every follower's consistency check. A
     * transport sends it instead of a heartbeat that would overtake entries.
     */
    public AppendEntries withoutPosition() {
      return new AppendEntries(
          from, to, term, 0, 0, List.of(), leaderCommit, round, matchIndex, durableIndex);
    }

    /**
     * Validates the indexes and terms.
     *
     * @throws IllegalArgumentException if the entries are not contiguous, or their terms decrease
     *     or exceed {@code term}
     */
    public AppendEntries {
      entries = List.copyOf(entries);
      long index = prevLogIndex;
      long lastTerm = prevLogTerm;
      if (index < 0 || lastTerm < 0 || lastTerm > term || (index == 0) != (lastTerm == 0)) {
        throw new IllegalArgumentException(
            "invalid previous entry: term " + lastTerm + " at index " + index + " in term " + term);
      }
      for (int i = 0; i < entries.size(); i++) {
        Entry entry = entries.get(i);
        index++;
        if (entry.index() != index || entry.term() < Math.max(lastTerm, 1) || entry.term() > term) {
          throw new IllegalArgumentException(
              "entry "
                  + entry.index()
                  + " of term "
                  + entry.term()
                  + " is invalid at index "
                  + index
                  + " after term "
                  + lastTerm
                  + " in term "
                  + term);
        }
        lastTerm = entry.term();
      }
    }
  }

  /**
   * The response to {@link AppendEntries}.
   *
   * @param round the round of the request, or 0 if the request had a stale term
   * @param success whether the follower's log matches the leader's at {@code prevLogIndex}
   * @param prevLogIndex the {@code prevLogIndex} of the request, used to detect stale responses
   * @param matchIndex on success, the highest index that is durable and known to match the leader's
   *     log
   * @param hintTerm on rejection, the term of the follower's entry at {@code hintIndex}, or 0 if
   *     there is none
   * @param hintIndex on rejection, the highest index at which the logs can match
   * @param diskFull whether the follower's disk has no space for more entries
   * @param priority the follower's {@link Settings#priority()}, or 0 if it is {@link Event.Stalled
   *     stalled}
   * @param diskMillis the follower's disk write latency
   */
  record AppendEntriesResponse(
      long from,
      long to,
      long term,
      long round,
      boolean success,
      long prevLogIndex,
      long matchIndex,
      long hintTerm,
      long hintIndex,
      boolean diskFull,
      int priority,
      int diskMillis)
      implements Message {
    /** Creates a response with the default priority and zero disk latency. */
    public AppendEntriesResponse(
        long from,
        long to,
        long term,
        long round,
        boolean success,
        long prevLogIndex,
        long matchIndex,
        long hintTerm,
        long hintIndex) {
      this(
          from,
          to,
          term,
          round,
          success,
          prevLogIndex,
          matchIndex,
          hintTerm,
          hintIndex,
          false,
          Settings.PRIORITY_MAX,
          0);
    }
  }
}
