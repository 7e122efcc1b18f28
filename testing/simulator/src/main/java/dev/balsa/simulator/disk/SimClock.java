package dev.balsa.simulator.disk;

import dev.balsa.node.NanoClock;
import java.util.function.LongSupplier;

/** The clock of one machine: it runs at a rate of its own, and never back. */
public final class SimClock implements NanoClock {
  /** The rate of a clock that is right, in millionths. */
  public static final long RIGHT = 1_000_000;

  private final LongSupplier world;
  private long worldBaseNanos;
  private long ownBaseNanos;
  private long rate;
  private long rateMax;

  /**
   * A clock.
   *
   * @param world the true time in nanoseconds
   * @param startNanos its present time
   * @param rate its speed in millionths
   */
  public SimClock(LongSupplier world, long startNanos, long rate) {
    this.world = world;
    this.worldBaseNanos = world.getAsLong();
    this.ownBaseNanos = startNanos;
    this.rate = rate;
    this.rateMax = rate;
  }

  /**
   * A random clock rate.
   *
   * @param skew the largest error, in millionths
   */
  public static long rate(long skew, SeededRandom random) {
    return RIGHT + (skew == 0 ? 0 : random.between(-skew, skew));
  }

  @Override
  public long nanos() {
    return ownBaseNanos + (world.getAsLong() - worldBaseNanos) * rate / RIGHT;
  }

  /** From now on it runs at another rate. */
  public void setRate(long newRate) {
    ownBaseNanos = nanos();
    worldBaseNanos = world.getAsLong();
    rate = newRate;
    rateMax = Math.max(rateMax, newRate);
  }

  /** The highest rate so far. */
  public long rateMax() {
    return rateMax;
  }

  /** The true time at which it will show a time, in the future or now. */
  public long worldNanos(long ownNanos) {
    long ahead = ownNanos - ownBaseNanos;
    return worldBaseNanos + (ahead * RIGHT + rate - 1) / rate;
  }
}
