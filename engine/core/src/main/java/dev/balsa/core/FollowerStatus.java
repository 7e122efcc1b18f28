package dev.balsa.core;

/**
 * A leader's view of another member that has answered it in its term.
 *
 * @param member the other member
 * @param matchIndex up to here its log is known to be equal to the leader's and durable (Figure 2)
 * @param diskFull whether it reported a full disk
 * @param stuckMillis time for which it has answered without progress, although it lacked committed
 *     entries; 0 if it lacks none or has just got some
 */
public record FollowerStatus(long member, long matchIndex, boolean diskFull, long stuckMillis) {}
