package dev.balsa.simulator.plan;

import dev.balsa.core.Settings;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.disk.SimClock;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a plan that covers leadership and the reads that depend on it.
 *
 * @param priorities the priority of each member, starting with member 1
 * @param transferNanos the mean time between leadership transfers; 0 for none
 * @param leaseDriftPermille see {@link Settings#leaseDriftPermille()}
 * @param leaseReads the fraction of linearizable reads that use a lease
 * @param staleReadNanos the mean time between stale reads; 0 for none
 * @param witness the member that is a witness, if the other settings allow it; 0 for none
 * @param quietTimeouts the number of idle election timeouts before the group quiesces; 0 for never
 */
public record LeadershipPlan(
    List<Integer> priorities,
    long transferNanos,
    int leaseDriftPermille,
    double leaseReads,
    long staleReadNanos,
    long witness,
    int quietTimeouts) {
  /** A plan without priorities, transfers or leases. */
  public static final LeadershipPlan PLAIN = new LeadershipPlan(List.of(), 0, 0, 0, 0, 0, 0);

  private static final long MILLI = 1_000_000;

  /** One in this many seeds without leases enables quiescence. */
  private static final int SLEEP_ONE_IN = 5;

  static LeadershipPlan of(SeededRandom random, int members, int electionMillis) {
    boolean unequal = random.below(3) == 0;
    List<Integer> priorities = new ArrayList<>();
    for (int i = 0; i < members; i++) {
      int priority = unequal ? random.between(0, Settings.PRIORITY_MAX) : Settings.PRIORITY_MAX;
      // Priority 0 is reserved for witnesses.
      priorities.add(Math.max(1, priority));
    }
    boolean transfers = random.below(2) == 0;
    long transferNanos = random.logUniform(10L, 200L) * electionMillis * MILLI;
    boolean leases = random.below(3) == 0;
    int drift = random.pick(List.of(60, 250));
    double leaseReads = random.nextDouble();
    boolean staleReads = random.below(2) == 0;
    long staleReadNanos = random.logUniform(20 * MILLI, 500 * MILLI);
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

  /** Returns the settings of one member. */
  Settings settings(Settings all, long member) {
    int priority = priorities.isEmpty() ? Settings.PRIORITY_MAX : priorities.get((int) member - 1);
    return all.withPriority(priority).withLeases(leaseDriftPermille);
  }

  /** Returns the clock rate error in millionths; with leases, the maximum that they tolerate. */
  public long clockSkew(long wanted) {
    return leaseDriftPermille == 0 || wanted == 0 ? wanted : leaseDriftPermille * 1_000L;
  }

  /**
   * Returns a random clock rate.
   *
   * @param wanted the maximum error, in millionths
   */
  public long clockRate(long wanted, SeededRandom random) {
    long skew = clockSkew(wanted);
    // A lease that is held too long is detectable only at the maximum clock drift.
    if (leaseDriftPermille > 0 && random.below(2) == 0) {
      return SimClock.NOMINAL_RATE + (random.below(2) == 0 ? skew : -skew);
    }
    return SimClock.rate(skew, random);
  }
}
