package dev.balsa.node.turns;

import java.util.concurrent.atomic.AtomicLong;

/** A limited amount from which requests acquire and release shares. Thread-safe. */
public final class Quota {
  private final long most;
  private final AtomicLong taken = new AtomicLong();

  public Quota(long most) {
    this.most = most;
  }

  /** Acquires the given amount if it is available. */
  public boolean take(long amount) {
    long sum = taken.addAndGet(amount);
    if (sum > most) {
      taken.addAndGet(-amount);
      return false;
    }
    return true;
  }

  /** Acquires an amount of any size if the quota is otherwise unused. */
  public boolean takeAlone(long amount) {
    return taken.compareAndSet(0, amount);
  }

  /**
   * Releases the given amount.
   *
   * @return the amount still in use
   */
  public long give(long amount) {
    return taken.addAndGet(-amount);
  }

  /** Returns the amount in use. */
  public long taken() {
    return taken.get();
  }

  /** Returns the limit. */
  public long most() {
    return most;
  }
}
