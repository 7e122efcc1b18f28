package dev.balsa.groups;

import dev.balsa.core.Check;

/**
 * The limits and intervals of a {@link RaftHost}.
 *
 * @param groupsMax the maximum number of running nodes; 1 to 100,000; the default is 10,000
 * @param logThreads the number of threads that write logs. Groups on different threads share a sync
 *     if their logs use the same {@link dev.balsa.groups.journal.Journal}; 1 to 64; the default is
 *     4
 * @param applierThreads the number of threads that apply committed entries. A slow state machine
 *     delays the others on its thread; 1 to 64; the default is 1
 * @param quietMillis how long a group must exchange only heartbeats before it quiesces on all
 *     members; 0 (never) to 3,600,000; the default is 5,000. Allow more than ten election timeouts,
 *     so that the member with the highest priority becomes leader first. Groups that use leases
 *     never quiesce
 * @param quiescedMillisMax the maximum interval between heartbeats of a quiesced group; 100 to
 *     3,600,000; the default is 60,000
 * @param gridMillis the timer granularity. Deadlines are rounded up to a multiple of it, so that
 *     groups send their messages together; 1 to 50; the default is 10
 */
public record HostLimits(
    int groupsMax,
    int logThreads,
    int applierThreads,
    int quietMillis,
    int quiescedMillisMax,
    int gridMillis) {
  /** The default limits. */
  public static final HostLimits DEFAULT = new HostLimits(10_000, 4, 1, 5_000, 60_000, 10);

  /**
   * Validates the limits.
   *
   * @throws IllegalArgumentException if a limit is out of range
   */
  public HostLimits {
    Check.range("groupsMax", groupsMax, 1, 100_000);
    Check.range("logThreads", logThreads, 1, 64);
    Check.range("applierThreads", applierThreads, 1, 64);
    Check.range("quietMillis", quietMillis, 0, 3_600_000);
    Check.range("quiescedMillisMax", quiescedMillisMax, 100, 3_600_000);
    Check.range("gridMillis", gridMillis, 1, 50);
  }

  /** Returns a copy with the given maximum number of groups. */
  public HostLimits withGroupsMax(int newGroupsMax) {
    return new HostLimits(
        newGroupsMax, logThreads, applierThreads, quietMillis, quiescedMillisMax, gridMillis);
  }

  /** Returns a copy with the given thread counts. */
  public HostLimits withThreads(int newLogThreads, int newApplierThreads) {
    return new HostLimits(
        groupsMax, newLogThreads, newApplierThreads, quietMillis, quiescedMillisMax, gridMillis);
  }

  /** Returns a copy with the given quiescence intervals, in milliseconds. */
  public HostLimits withQuiescence(int newQuietMillis, int newQuiescedMillisMax) {
    return new HostLimits(
        groupsMax, logThreads, applierThreads, newQuietMillis, newQuiescedMillisMax, gridMillis);
  }
}
