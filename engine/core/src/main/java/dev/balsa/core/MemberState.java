package dev.balsa.core;

/**
 * A point-in-time view of a member, for logs, metrics and the lab.
 *
 * @param running whether its process is running
 * @param leader the current leader, or {@link HardState#NONE} if unknown
 * @param commitIndex the index of the last entry that is known to be committed and may be applied
 * @param durableIndex the index of the last durable log entry
 * @param lastIndex the index of the last log entry
 * @param deadlineNanos the deadline for the next turn on the member's clock, such as a follower's
 *     election timeout or a leader's next heartbeat; -1 if the member is not running
 */
public record MemberState(
    long id,
    boolean running,
    RoleName role,
    long term,
    long votedFor,
    long leader,
    long commitIndex,
    long durableIndex,
    long lastIndex,
    long deadlineNanos) {
  /** Returns the state of a running member. */
  public static MemberState of(long id, CoreStatus status, long deadlineNanos) {
    return new MemberState(
        id,
        true,
        status.role(),
        status.term(),
        status.votedFor(),
        status.leader(),
        status.commitIndex(),
        status.durableIndex(),
        status.lastIndex(),
        deadlineNanos);
  }

  /** Returns the state of a stopped member, which is reported as a follower. */
  public static MemberState stopped(long id, HardState state, long lastIndex) {
    return new MemberState(
        id,
        false,
        RoleName.FOLLOWER,
        state.term(),
        state.votedFor(),
        HardState.NONE,
        0,
        lastIndex,
        lastIndex,
        -1);
  }

  /** Returns a copy with the given deadline. */
  public MemberState withDeadlineNanos(long nanos) {
    return new MemberState(
        id, running, role, term, votedFor, leader, commitIndex, durableIndex, lastIndex, nanos);
  }
}
