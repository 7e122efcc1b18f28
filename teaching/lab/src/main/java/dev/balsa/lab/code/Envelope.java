package dev.balsa.lab.code;

import dev.balsa.lab.raft.AppendEntries;
import dev.balsa.lab.raft.AppendEntriesResponse;
import dev.balsa.lab.raft.LogEntry;
import dev.balsa.lab.raft.Message;
import dev.balsa.lab.raft.RequestVote;
import dev.balsa.lab.raft.RequestVoteResponse;
import java.util.Arrays;
import java.util.List;

/**
 * A message in the network.
 *
 * @param requestTerm the term of the message that the sender was handling, or 0 if there was none
 */
record Envelope(int from, int to, Message message, int requestTerm) {
  /** Returns a sentence that describes the arrival of the message. */
  String text() {
    String name =
        switch (message) {
          case RequestVoteResponse response -> response.voteGranted() ? "a vote" : "a refusal";
          case AppendEntriesResponse response ->
              response.success() ? "an acknowledgment" : "a rejection";
          default -> message.getClass().getSimpleName();
        };
    return "Node " + to + " receives " + name + " from node " + from + ".";
  }

  /** Returns an equal message that shares no object with the sender, as on a real network. */
  Message copyOfMessage() {
    return switch (message) {
      case RequestVote(int term, int candidate, int lastIndex, int lastTerm) ->
          new RequestVote(term, candidate, lastIndex, lastTerm);
      case RequestVoteResponse(int term, boolean granted) -> new RequestVoteResponse(term, granted);
      case AppendEntries request -> copy(request);
      case AppendEntriesResponse(int term, boolean success, AppendEntries request) ->
          new AppendEntriesResponse(term, success, copy(request));
    };
  }

  private static AppendEntries copy(AppendEntries request) {
    LogEntry[] entries = request.entries().toArray(LogEntry[]::new);
    Arrays.setAll(entries, i -> new LogEntry(entries[i].term(), new String(entries[i].command())));
    return new AppendEntries(
        request.term(),
        request.leaderId(),
        request.prevLogIndex(),
        request.prevLogTerm(),
        List.of(entries),
        request.leaderCommit());
  }
}
