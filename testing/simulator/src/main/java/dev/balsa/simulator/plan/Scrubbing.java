package dev.balsa.simulator.plan;

import dev.balsa.node.ScrubLimits;
import dev.balsa.simulator.disk.SeededRandom;

/** How often the members of a run read their disks again. */
public final class Scrubbing {
  private static final int KIB = 1 << 10;
  private static final int ROUND_TIMEOUTS_MIN = 10;
  private static final int ROUND_TIMEOUTS_MAX = 100;

  private Scrubbing() {}

  /** The settings for a plan. */
  public static ScrubLimits limits(Plan plan) {
    SeededRandom random = new SeededRandom(plan.seed()).fork("scrub");
    long bytesPerSecond = random.spread(64L * KIB, 4096L * KIB);
    int timeouts = random.between(ROUND_TIMEOUTS_MIN, ROUND_TIMEOUTS_MAX);
    return new ScrubLimits(bytesPerSecond, timeouts * plan.consensus().electionTimeoutMillis());
  }
}
