package dev.balsa.groups;

import dev.balsa.core.Check;

/**
 * The limits and times of a {@link RaftHost}.
 *
 * @param groupsMax nodes that may run at once; 1 to 100,000, standard 10,000
 * @param logThreads threads that write logs. Groups on different threads share a sync if their logs
 *     have a common {@link dev.balsa.groups.journal.Journal}; 1 to 64, standard 4
 * @param applierThreads threads that apply committed entries; a slow state machine delays the
 *     others on its thread; 1 to 64, standard 1
 * @param quietMillis time without anything but heartbeats after which a group goes to sleep on all
 *     its members; 0 for never, to 3,600,000, standard 5,000. Choose more than ten election
 *     timeouts, so that the member with the highest priority leads by then. A group with leases
 *     never sleeps
 * @param sleepMillisMax time after which the leader of a sleeping group sends one heartbeat; 100 to
 *     3,600,000, standard 60,000
 * @param gridMillis deadlines are rounded up to multiples of this, so that many groups send their
 *     messages together; 1 to 50, standard 10
 */
public record HostLimits(
    int groupsMax,
    int logThreads,
    int applierThreads,
    int quietMillis,
    int sleepMillisMax,
    int gridMillis) {
  /** Good values for most programs. */
  public static final HostLimits STANDARD = new HostLimits(10_000, 4, 1, 5_000, 60_000, 10);

  /**
   * Checks all ranges.
   *
   * @throws IllegalArgumentException naming the limit, its value and its range
   */
  public HostLimits {
    Check.range("groupsMax", groupsMax, 1, 100_000);
    Check.range("logThreads", logThreads, 1, 64);
    Check.range("applierThreads", applierThreads, 1, 64);
    Check.range("quietMillis", quietMillis, 0, 3_600_000);
    Check.range("sleepMillisMax", sleepMillisMax, 100, 3_600_000);
    Check.range("gridMillis", gridMillis, 1, 50);
  }

  /** The same limits with another number of groups. */
  public HostLimits withGroupsMax(int newGroupsMax) {
    return new HostLimits(
        newGroupsMax, logThreads, applierThreads, quietMillis, sleepMillisMax, gridMillis);
  }

  /** The same limits with other numbers of threads. */
  public HostLimits withThreads(int newLogThreads, int newApplierThreads) {
    return new HostLimits(
        groupsMax, newLogThreads, newApplierThreads, quietMillis, sleepMillisMax, gridMillis);
  }

  /** The same limits with other times for idle groups, in milliseconds. */
  public HostLimits withSleep(int newQuietMillis, int newSleepMillisMax) {
    return new HostLimits(
        groupsMax, logThreads, applierThreads, newQuietMillis, newSleepMillisMax, gridMillis);
  }
}
