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
  public enum Answer {
    /** The amount was acquired. */
    TAKEN,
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

  private final long most;
  private final long alwaysEach;
  private long taken;

  /**
   * Creates an unused quota.
   *
   * @param alwaysEach the amount that any client may hold regardless of its fair share, if enough
   *     is free
   */
  public FairQuota(long most, long alwaysEach) {
    this.most = most;
    this.alwaysEach = alwaysEach;
  }

  /** Atomically acquires either the whole amount or nothing. */
  public synchronized Answer take(Share share, long amount) {
    long free = most - taken;
    if (amount > free) {
      return Answer.FULL;
    }
    if (share.held() + amount > Math.max(alwaysEach, free)) {
      return Answer.OVER_SHARE;
    }
    taken += amount;
    share.held.addAndGet(amount);
    return Answer.TAKEN;
  }

  public synchronized void giveBack(Share share, long amount) {
    taken -= amount;
    share.held.addAndGet(-amount);
  }

  synchronized long taken() {
    return taken;
  }
}
