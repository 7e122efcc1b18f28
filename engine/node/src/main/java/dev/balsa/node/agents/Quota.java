package dev.balsa.node.agents;

import java.util.concurrent.atomic.AtomicLong;

/** A limited amount from which requests acquire and release shares. Thread-safe. */
public final class Quota {
  private final long limit;
  private final AtomicLong used = new AtomicLong();

  public Quota(long limit) {
    this.limit = limit;
  }

  /** Acquires the given amount if it is available. */
  public boolean tryAcquire(long amount) {
    for (long before = used.get(); before + amount <= limit; before = used.get()) {
      if (used.compareAndSet(before, before + amount)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Releases the given amount.
   *
   * @return the amount still in use
   */
  public long release(long amount) {
    return used.addAndGet(-amount);
  }

  /** Returns the amount in use. */
  public long used() {
    return used.get();
  }

  /** Returns the limit. */
  public long limit() {
    return limit;
  }
}
