package dev.balsa.bench.far;

import java.time.Duration;

/**
 * The network and the disks of a cluster.
 *
 * @param roundTrip the time that the network adds to a round trip between two members
 * @param bitsPerSecond the rate of each direction of a connection, or {@link #UNLIMITED}
 * @param sync the minimum duration of a sync
 * @param slowSyncs the syncs that take longer
 */
record Conditions(Duration roundTrip, long bitsPerSecond, Duration sync, SlowSyncs slowSyncs) {
  static final long UNLIMITED = 0;

  /** The loopback interface and the real disk. */
  static final Conditions LOCAL = network(0, UNLIMITED);

  /**
   * The tail of the sync times.
   *
   * @param share the probability that a sync is slow, from 0 to 1
   * @param time the duration of a slow sync
   */
  record SlowSyncs(double share, Duration time) {
    static final SlowSyncs NONE = new SlowSyncs(0, Duration.ZERO);
  }

  static Conditions network(int roundTripMillis, long bitsPerSecond) {
    return new Conditions(
        Duration.ofMillis(roundTripMillis), bitsPerSecond, Duration.ZERO, SlowSyncs.NONE);
  }

  Conditions withSyncs(Duration newSync, SlowSyncs newSlowSyncs) {
    return new Conditions(roundTrip, bitsPerSecond, newSync, newSlowSyncs);
  }

  boolean delaysSyncs() {
    return sync.isPositive() || slowSyncs.share() > 0;
  }

  /** Returns the duration of a sync, given a random number from 0 (inclusive) to 1 (exclusive). */
  long syncNanos(double random) {
    return Math.max(sync.toNanos(), random < slowSyncs.share() ? slowSyncs.time().toNanos() : 0);
  }
}
