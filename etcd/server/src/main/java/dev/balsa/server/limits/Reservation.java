package dev.balsa.server.limits;

/** The part of a quota that one request holds. Thread-safe. */
public final class Reservation {
  private final FairQuota all;
  private final FairQuota.Share share;
  private long taken;

  /** Creates an empty reservation. */
  public Reservation(FairQuota all, FairQuota.Share share) {
    this.all = all;
    this.share = share;
  }

  /** Grows or shrinks the reservation to the given amount. */
  public synchronized FairQuota.Result resize(long amount) {
    if (amount > taken) {
      FairQuota.Result result = all.tryAcquire(share, amount - taken);
      if (result != FairQuota.Result.ACQUIRED) {
        return result;
      }
    } else if (amount < taken) {
      all.release(share, taken - amount);
    }
    taken = amount;
    return FairQuota.Result.ACQUIRED;
  }

  /** Releases the whole reservation. */
  public void release() {
    resize(0);
  }

  public synchronized long taken() {
    return taken;
  }
}
