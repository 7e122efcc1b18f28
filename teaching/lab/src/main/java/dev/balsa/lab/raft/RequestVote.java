package dev.balsa.lab.raft;

/**
 * A candidate's request for a vote (§5.2). Reply with a {@link RequestVoteResponse}.
 *
 * @param term the candidate's term
 * @param candidateId the candidate's number
 * @param lastLogIndex the index of the candidate's last entry, or 0 if it has none (§5.4)
 * @param lastLogTerm the term of that entry, or 0 if it has none
 */
public record RequestVote(int term, int candidateId, int lastLogIndex, int lastLogTerm)
    implements Message {}
