package dev.balsa.lab.raft;

/** A request or response of one of Raft's two remote procedure calls (Figure 2). Immutable. */
public sealed interface Message
    permits RequestVote, RequestVoteResponse, AppendEntries, AppendEntriesResponse {
  /** Returns the sender's current term at the time of sending. */
  int term();
}
