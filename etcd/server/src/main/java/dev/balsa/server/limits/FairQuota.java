package dev.balsa.server.limits;

import java.util.concurrent.atomic.AtomicLong;

/**
 * An amount, of bytes or of places, that clients share so that none of them takes it all. Safe for
 * use by many threads.
 */
public final class FairQuota {
  /*
   * Each may hold as much as is free, the way switches share their memory between queues. One
   * client alone comes to a half, two come to a third each, and there is always something left for
   * one that comes anew. As it fills, the client that holds the most is the first to be over; no
   * search is needed, and nothing has to be taken back.
   */

  /** The result of a request for a part of the quota. */
  public enum Answer {
    /** It was taken. */
    TAKEN,
    /** Too little is left for any client. */
    FULL,
    /** The client holds more than is free. */
    OVER_SHARE
  }

  /** The part of a quota that one client has. */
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
   * @param alwaysEach the part that each client gets in any case, as long as there is enough
   */
  public FairQuota(long most, long alwaysEach) {
    this.most = most;
    this.alwaysEach = alwaysEach;
  }

  /**
   * Takes all of an amount or nothing; a refused client never holds a part, not even for a moment.
   */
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
