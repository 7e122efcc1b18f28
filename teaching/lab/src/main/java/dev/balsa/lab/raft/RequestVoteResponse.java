package dev.balsa.lab.raft;

/**
 * The response to a {@link RequestVote}.
 *
 * @param term the responder's current term, with which the candidate updates itself
 * @param voteGranted whether the candidate received the vote
 */
public record RequestVoteResponse(int term, boolean voteGranted) implements Message {}
