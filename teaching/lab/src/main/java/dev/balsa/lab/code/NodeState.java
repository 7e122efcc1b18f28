package dev.balsa.lab.code;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.lab.raft.AppendEntries;
import dev.balsa.lab.raft.LogEntry;
import dev.balsa.lab.raft.RaftServer;
import dev.balsa.lab.raft.Role;
import java.util.List;
import java.util.Objects;

/** A copy of a node's fields between two handlers. */
record NodeState(
    Role role, int term, int votedFor, List<LogEntry> log, int commitIndex, int lastApplied) {
  static NodeState of(RaftServer server) {
    return new NodeState(
        Objects.requireNonNull(server.role, "role is null"),
        server.currentTerm,
        server.votedFor,
        server.log.entriesFrom(1),
        server.commitIndex,
        server.lastApplied);
  }

  boolean isLeader() {
    return role == Role.LEADER;
  }

  boolean leads(int someTerm) {
    return isLeader() && term == someTerm;
  }

  int lastIndex() {
    return log.size();
  }

  /** Returns the term of an entry: 0 for index 0, and -1 if there is no such entry. */
  int termAt(int index) {
    if (index < 0 || index > log.size()) {
      return -1;
    }
    return index == 0 ? 0 : log.get(index - 1).term();
  }

  /** Returns the number of entries at the start of this log that are also in the other one. */
  int commonPrefix(List<LogEntry> other) {
    if (log.equals(other)) { // Usually the same list, which takes no time to compare
      return log.size();
    }
    int count = 0;
    while (count < log.size() && count < other.size() && log.get(count).equals(other.get(count))) {
      count++;
    }
    return count;
  }

  /** Returns whether the log has the request's previous entry and all of its new ones. */
  boolean contains(AppendEntries request) {
    int from = request.prevLogIndex();
    int to = from + request.entries().size();
    return from >= 0
        && from <= to
        && to <= log.size()
        && termAt(from) == request.prevLogTerm()
        && log.subList(from, to).equals(request.entries());
  }

  /** Returns an entry as the engine represents it. */
  Entry entry(int index) {
    return entry(index, log.get(index - 1));
  }

  static Entry entry(long index, LogEntry entry) {
    return new Entry(index, entry.term(), EntryKind.COMMAND, Bytes.utf8(entry.command()));
  }
}
