package dev.balsa.server.limits;

/** The part of a quota that one request holds. Safe for use by many threads. */
public final class Reservation {
  private final FairQuota all;
  private final FairQuota.Share share;
  private long taken;

  /** Has taken nothing yet. */
  public Reservation(FairQuota all, FairQuota.Share share) {
    this.all = all;
    this.share = share;
  }

  /** Takes more room, or gives some back, until it has this amount. */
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

  /** Gives back all of it. */
  public void giveBack() {
    resize(0);
  }

  public synchronized long taken() {
    return taken;
  }
}
