package dev.balsa.simulator.plan;

import dev.balsa.core.Settings;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.disk.SimClock;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a plan about leadership, and about reads that depend on it.
 *
 * @param priorities one for each member, from member 1
 * @param transferNanos mean time between two transfers; 0 for none
 * @param leaseDriftPermille as {@link Settings#leaseDriftPermille()}
 * @param leaseReads share of leases among the clients' linearizable reads
 * @param staleReadNanos mean time between two reads that may be stale; 0 for none
 * @param witness the member that keeps no state, if the other settings allow it; 0 for none
 * @param quietTimeouts idle election timeouts after which the group sleeps; 0 for never
 */
public record LeadershipPlan(
    List<Integer> priorities,
    long transferNanos,
    int leaseDriftPermille,
    double leaseReads,
    long staleReadNanos,
    long witness,
    int quietTimeouts) {
  /** No priorities, no transfers, no leases. */
  public static final LeadershipPlan PLAIN = new LeadershipPlan(List.of(), 0, 0, 0, 0, 0, 0);

  private static final long MILLI = 1_000_000;

  /** Of the seeds without leases, one in this many has groups that sleep. */
  private static final int SLEEP_ONE_IN = 5;

  static LeadershipPlan of(SeededRandom random, int members, int electionMillis) {
    boolean unequal = random.below(3) == 0;
    List<Integer> priorities = new ArrayList<>();
    for (int i = 0; i < members; i++) {
      priorities.add(unequal ? random.between(0, Settings.PRIORITY_MAX) : Settings.PRIORITY_MAX);
    }
    boolean transfers = random.below(2) == 0;
    long transferNanos = random.spread(10L, 200L) * electionMillis * MILLI;
    boolean leases = random.below(3) == 0;
    int drift = random.pick(List.of(60, 250));
    double leaseReads = random.share();
    boolean staleReads = random.below(2) == 0;
    long staleReadNanos = random.spread(20 * MILLI, 500 * MILLI);
    boolean witnesses = members >= 3 && random.below(4) == 0;
    SeededRandom own = random.fork("sleep");
    boolean sleeps = own.below(SLEEP_ONE_IN) == 0 && !leases;
    return new LeadershipPlan(
        priorities,
        transfers ? transferNanos : 0,
        leases ? drift : 0,
        leases ? leaseReads : 0,
        staleReads ? staleReadNanos : 0,
        witnesses ? random.between(1, members) : 0,
        sleeps ? own.between(2, 12) : 0);
  }

  /** The settings of one member. */
  Settings settings(Settings all, long member) {
    int priority = priorities.isEmpty() ? Settings.PRIORITY_MAX : priorities.get((int) member - 1);
    return all.withPriority(priority).withLeases(leaseDriftPermille);
  }

  /** The error of a clock's rate, in millionths: with leases the most that they allow. */
  public long clockSkew(long wanted) {
    return leaseDriftPermille == 0 || wanted == 0 ? wanted : leaseDriftPermille * 1_000L;
  }

  /**
   * A random clock rate.
   *
   * @param wanted the largest error, in millionths
   */
  public long clockRate(long wanted, SeededRandom random) {
    long skew = clockSkew(wanted);
    // A lease that is trusted for too long shows only between clocks that are off as far as may be.
    if (leaseDriftPermille > 0 && random.below(2) == 0) {
      return SimClock.RIGHT + (random.below(2) == 0 ? skew : -skew);
    }
    return SimClock.rate(skew, random);
  }
}
