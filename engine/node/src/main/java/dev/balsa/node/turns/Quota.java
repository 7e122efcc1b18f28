package dev.balsa.node.turns;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A bounded amount that requests share: they take a part of it and give it back. Safe for use by
 * many threads.
 */
public final class Quota {
  private final long most;
  private final AtomicLong taken = new AtomicLong();

  public Quota(long most) {
    this.most = most;
  }

  /** Takes an amount if enough is left. */
  public boolean take(long amount) {
    long sum = taken.addAndGet(amount);
    if (sum > most) {
      taken.addAndGet(-amount);
      return false;
    }
    return true;
  }

  /** Takes an amount of any size if nothing else is taken. */
  public boolean takeAlone(long amount) {
    return taken.compareAndSet(0, amount);
  }

  /**
   * Gives back what was taken.
   *
   * @return what is still taken
   */
  public long give(long amount) {
    return taken.addAndGet(-amount);
  }

  /** The amount that is taken now. */
  public long taken() {
    return taken.get();
  }

  /** The whole amount. */
  public long most() {
    return most;
  }
}
