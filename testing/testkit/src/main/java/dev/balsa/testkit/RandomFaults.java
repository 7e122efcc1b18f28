package dev.balsa.testkit;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** Injects random crashes, pauses, partitions and slow disks. */
final class RandomFaults {
  private static final int OUTAGE_MILLIS_MAX = 3_000;
  private static final int SYNC_MILLIS_MAX = 100;

  private final TestCluster cluster;
  private final RandomGenerator random;

  RandomFaults(TestCluster cluster, RandomGenerator random) {
    this.cluster = cluster;
    this.random = random;
  }

  /** Injects one fault on one member and reverts it after a delay, except for a slow disk. */
  void next() {
    int member = 1 + random.nextInt(cluster.size());
    switch (random.nextInt(5)) {
      case 0 -> {
        cluster.kill(member);
        pass();
        cluster.start(member);
      }
      case 1 -> {
        cluster.powerOff(member);
        pass();
        cluster.start(member);
      }
      case 2 -> {
        cluster.pause(member);
        pass();
        cluster.resume(member);
      }
      case 3 -> {
        cluster.isolate(member);
        pass();
        cluster.heal();
      }
      default -> {
        cluster.slowDisk(member, Duration.ofMillis(random.nextInt(SYNC_MILLIS_MAX)));
        pass();
      }
    }
  }

  private void pass() {
    cluster.advance(Duration.ofMillis(random.nextInt(OUTAGE_MILLIS_MAX)));
  }
}
