package dev.balsa.core;

/**
 * The state of a member at one moment, for logs, metrics and the lab.
 *
 * @param running whether its process runs
 * @param leader the leader that it knows, or {@link HardState#NONE}
 * @param commitIndex index of the last entry that is known to be committed and is durable here
 * @param durableIndex index of the last durable entry of its log
 * @param lastIndex index of its last entry
 * @param deadlineNanos when its core wants the next turn at the latest, by the member's clock: the
 *     end of a follower's election timeout, a leader's next heartbeat; -1 if it does not run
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
  /**
   * A member that runs.
   *
   * @param deadlineNanos as in the record
   */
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

  /** A member that does not run is shown as the follower it would start as. */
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

  /** The same with the time of its deadline on another clock. */
  public MemberState withDeadlineNanos(long nanos) {
    return new MemberState(
        id, running, role, term, votedFor, leader, commitIndex, durableIndex, lastIndex, nanos);
  }
}
