package dev.balsa.lab.raft;

import java.util.List;

/**
 * A leader's request to store entries (§5.3), which is also its heartbeat (§5.2). Reply with an
 * {@link AppendEntriesResponse}.
 *
 * @param term the leader's term
 * @param leaderId the leader's number
 * @param prevLogIndex the index of the entry just before the new ones, or 0 at the start of the log
 * @param prevLogTerm the term of that entry, or 0 at the start of the log
 * @param entries the entries to store: none, one or many
 * @param leaderCommit the leader's commit index
 */
public record AppendEntries(
    int term,
    int leaderId,
    int prevLogIndex,
    int prevLogTerm,
    List<LogEntry> entries,
    int leaderCommit)
    implements Message {
  /**
   * Creates a request with a copy of the entries.
   *
   * @throws NullPointerException if the list or an entry is null; use {@code List.of()} for none
   */
  public AppendEntries {
    entries = List.copyOf(entries);
  }
}
