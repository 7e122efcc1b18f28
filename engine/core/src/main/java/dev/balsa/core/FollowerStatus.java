package dev.balsa.core;

/**
 * The leader's view of a member that has responded in the current term.
 *
 * @param member the member's ID
 * @param matchIndex the highest index known to be durably replicated on the member (Figure 2)
 * @param diskFull whether the member reported a full disk
 * @param stuckMillis how long the member has been responding without progress while missing
 *     committed entries; 0 if it is up to date or has just made progress
 */
public record FollowerStatus(long member, long matchIndex, boolean diskFull, long stuckMillis) {}
