package dev.balsa.simulator.machine;

import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.disk.SimDisk;
import dev.balsa.simulator.plan.Plan;
import java.util.function.Supplier;

/** How long the disk of one machine takes. */
public final class DiskPace {
  private final World world;
  private final Supplier<SimDisk> disks;
  private final SeededRandom random;
  private long hungUntilNanos;
  private long slowUntilNanos;
  private long syncDelayNanos;

  public DiskPace(World world, Supplier<SimDisk> disks, SeededRandom random) {
    this.world = world;
    this.disks = disks;
    this.random = random;
  }

  /** Does nothing until a time. */
  public void hang(long untilNanos) {
    hungUntilNanos = Math.max(hungUntilNanos, untilNanos);
  }

  /** Is slow until a time. */
  public void slow(long untilNanos) {
    slowUntilNanos = Math.max(slowUntilNanos, untilNanos);
  }

  /** Takes so much longer for each sync. */
  public void delaySyncs(long nanos) {
    syncDelayNanos = nanos;
  }

  /** Is as quick as usual from now on. */
  public void heal() {
    syncDelayNanos = 0;
    hungUntilNanos = world.nowNanos();
    slowUntilNanos = world.nowNanos();
  }

  /** The time that it needs for the steps in flight. */
  public long nanos() {
    Plan.Disk behaviour = world.diskBehaviour();
    SimDisk disk = disks.get();
    int syncs = disk.syncsInFlight();
    long nanos = 1_000L * disk.stepsInFlight() + syncs * syncDelayNanos;
    for (int i = 0; i < syncs; i++) {
      nanos += behaviour.syncNanos() / 2 + random.below(behaviour.syncNanos() + 1);
    }
    if (disk.stepsInFlight() == 0) {
      nanos += random.below(behaviour.syncNanos() + 1);
    }
    if (world.nowNanos() < slowUntilNanos || random.happens(behaviour.slow())) {
      nanos += random.below(Math.max(behaviour.slowNanos(), world.plan().electionNanos() / 2) + 1);
    }
    return nanos + Math.max(0, hungUntilNanos - world.nowNanos());
  }
}
