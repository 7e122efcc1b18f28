package dev.balsa.server.limits;

import java.util.concurrent.atomic.AtomicLong;

/** A quota of bytes or slots that is shared so that no client can exhaust it. Thread-safe. */
public final class FairQuota {
  /*
   * A client may hold at most as much as is free, which is how network switches share memory among
   * queues. One client can reach half of the quota, two can reach a third each, and some always
   * remains for a new client. As the quota fills, the largest holder reaches its limit first, so
   * neither a search nor preemption is needed.
   */

  /** The result of an attempt to acquire part of the quota. */
  public enum Result {
    /** The amount was acquired. */
    ACQUIRED,
    /** The quota does not have enough free capacity. */
    FULL,
    /** The client would hold more than is free. */
    OVER_SHARE
  }

  /** The amount of a quota that one client holds. */
  public static final class Share {
    private final AtomicLong held = new AtomicLong();

    public long held() {
      return held.get();
    }
  }

  private final long capacity;
  private final long shareMin;
  private long taken;

  /**
   * Creates an unused quota.
   *
   * @param shareMin the amount that any client may hold regardless of its fair share, if enough is
   *     free
   */
  public FairQuota(long capacity, long shareMin) {
    this.capacity = capacity;
    this.shareMin = shareMin;
  }

  /** Atomically acquires either the whole amount or nothing. */
  public synchronized Result tryAcquire(Share share, long amount) {
    long free = capacity - taken;
    if (amount > free) {
      return Result.FULL;
    }
    if (share.held() + amount > Math.max(shareMin, free)) {
      return Result.OVER_SHARE;
    }
    taken += amount;
    share.held.addAndGet(amount);
    return Result.ACQUIRED;
  }

  public synchronized void release(Share share, long amount) {
    taken -= amount;
    share.held.addAndGet(-amount);
  }

  synchronized long taken() {
    return taken;
  }
}
