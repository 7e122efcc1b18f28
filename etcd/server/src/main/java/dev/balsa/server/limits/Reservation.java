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
  public synchronized FairQuota.Answer resize(long amount) {
    if (amount > taken) {
      FairQuota.Answer answer = all.take(share, amount - taken);
      if (answer != FairQuota.Answer.TAKEN) {
        return answer;
      }
    } else if (amount < taken) {
      all.giveBack(share, taken - amount);
    }
    taken = amount;
    return FairQuota.Answer.TAKEN;
  }

  /** Releases the whole reservation. */
  public void giveBack() {
    resize(0);
  }

  public synchronized long taken() {
    return taken;
  }
}
