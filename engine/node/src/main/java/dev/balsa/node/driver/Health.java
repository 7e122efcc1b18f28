package dev.balsa.node.driver;

/**
 * A member's judgment of itself: a pure function of the samples that {@link Availability} takes.
 * Samples are counted instead of timed, so that a pause of the process does not look like an
 * outage.
 *
 * <p>A member is <em>slow</em> if a read or a write takes longer than an election timeout. A member
 * that stays slow is unavailable, unless a majority is slow, because no other member would then do
 * better. For that reason too, a leader's slow writes are not held against it: the writes of every
 * other member pass through it. A leader whose disk alone hangs steps down, and is then judged like
 * any follower.
 *
 * @param cause why the member was last slow while it was unavailable
 * @param delays how long its writes have been waiting
 * @param slowChecks the slow samples that count against it
 * @param goodChecks the samples since the last slow one
 * @param returnChecks the good samples that it needs to return, if it is unavailable
 */
record Health(
    State state, String cause, Delays delays, int slowChecks, long goodChecks, int returnChecks) {
  static final int CHECKS_PER_ELECTION_TIMEOUT = 2;

  /** The third slow check comes two election timeouts after the start of a request. */
  private static final int SLOW_CHECKS_MAX = 3;

  /** The good checks that the first return needs. Each relapse doubles them, up to the maximum. */
  private static final int RETURN_CHECKS_MIN = 5 * CHECKS_PER_ELECTION_TIMEOUT;

  private static final int RETURN_CHECKS_MAX = 16 * RETURN_CHECKS_MIN;

  /** The good checks after which a failure no longer counts as a relapse. */
  private static final int CURED_CHECKS = 4 * RETURN_CHECKS_MAX;

  static final Health INITIAL =
      new Health(State.GOOD, "", new Delays(0, 0, 0), 0, 0, RETURN_CHECKS_MIN / 2);

  enum State {
    /** Available, and the last sample was good. */
    GOOD,
    /** Slow, but not for long enough to be unavailable, or not alone. */
    SLOW,
    /** Unavailable, and still slow. */
    FAILING,
    /** Unavailable until it has been good for long enough. */
    RECOVERING;

    boolean isUnavailable() {
      return this == FAILING || this == RECOVERING;
    }
  }

  /**
   * What a member observes in one check.
   *
   * @param isReadLate whether no read that began in the last election timeout has succeeded
   * @param isWriteLate whether the followed write of a client is pending or was lost
   * @param hasStarted whether any read has succeeded; until then, the member is not judged
   * @param isMajoritySlow whether this member and those that report being slow are a majority
   * @param diagnosis the likely cause, if the member is slow
   */
  record Sample(
      boolean isLeader,
      long commitIndex,
      long lastIndex,
      boolean isReadLate,
      boolean isWriteLate,
      boolean hasStarted,
      boolean isMajoritySlow,
      String diagnosis) {}

  /**
   * The consecutive samples with a late write, and with the same first uncommitted entry. The
   * latter tell a member without clients that its writes would be slow, before the others find that
   * theirs are.
   */
  record Delays(int writeChecks, int uncommittedChecks, long commitIndex) {
    Delays next(Sample sample) {
      int unchanged = sample.commitIndex == commitIndex ? uncommittedChecks : 0;
      return new Delays(
          sample.isWriteLate ? writeChecks + 1 : 0,
          sample.lastIndex > sample.commitIndex ? unchanged + 1 : 0,
          sample.commitIndex);
    }

    boolean isWriteSlow() {
      return writeChecks > CHECKS_PER_ELECTION_TIMEOUT;
    }

    boolean isCommitStalled() {
      return uncommittedChecks >= CHECKS_PER_ELECTION_TIMEOUT;
    }
  }

  Health next(Sample sample) {
    Delays waits = delays.next(sample);
    boolean isSlow = sample.isReadLate || (waits.isWriteSlow() && !sample.isLeader);
    State available = isSlow ? State.SLOW : State.GOOD;
    if (!sample.hasStarted) {
      return new Health(available, cause, waits, slowChecks, goodChecks, returnChecks);
    }
    long good = isSlow ? 0 : goodChecks + 1;
    boolean isExcused = sample.isMajoritySlow || good >= RETURN_CHECKS_MIN;
    int slow = isExcused ? 0 : slowChecks + (isSlow ? 1 : 0);
    int toReturn = good >= CURED_CHECKS ? RETURN_CHECKS_MIN / 2 : returnChecks;
    if (!state.isUnavailable()) {
      return slow < SLOW_CHECKS_MAX
          ? new Health(available, cause, waits, slow, good, toReturn)
          : new Health(
              State.FAILING,
              sample.diagnosis,
              waits,
              slow,
              good,
              Math.min(2 * toReturn, RETURN_CHECKS_MAX));
    } else if (isSlow) {
      return new Health(State.FAILING, sample.diagnosis, waits, slow, good, toReturn);
    }
    boolean returns = sample.isMajoritySlow || good >= toReturn;
    return new Health(returns ? State.GOOD : State.RECOVERING, cause, waits, slow, good, toReturn);
  }

  /** Returns whether the other members should count this one as slow. */
  boolean reportsSlow() {
    return state != State.GOOD || delays.isWriteSlow() || delays.isCommitStalled();
  }
}
