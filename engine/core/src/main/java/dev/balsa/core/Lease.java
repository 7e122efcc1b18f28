package dev.balsa.core;

/**
 * The leader's lease, which allows it to serve reads without contacting a majority (dissertation
 * §6.4.1), and the pending lease reads. Used only if {@link Settings#leases()} is enabled.
 */
final class Lease {
  /*
   * Implementation note: why no other leader can be elected while a lease is valid. A follower that
   * receives AppendEntries promises not to vote for another server for one election timeout on its
   * own clock. Its response contains the promise and the round number. The leader measures the
   * promise from the start of that round, which precedes the follower's receipt of the request
   * regardless of network delay. If clock rates are off by at most d, a promise of p on the
   * follower's clock lasts at least p/(1+d), and an interval of l on the leader's clock lasts at
   * most l/(1-d), so the leader relies on the promise for p(1-d)/(1+d). Any candidate needs a vote
   * from the majority that promised.
   *
   * A promise survives a term change (State stores it separately from the leader) and a restart
   * (a voter does not vote just after starting). The only exception is a vote request for a
   * leadership transfer. TimeoutNow can be delayed indefinitely, so a leader that has sent it has
   * no lease for the rest of its term.
   */

  /** The number of rounds whose start times are retained. Responses to older rounds are ignored. */
  private static final int ROUNDS = 256;

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final State state;
  private final long[] beginsNanos;
  private final LongQueue waiting = new LongQueue();
  private long round;
  private boolean givenUp;

  Lease(State state) {
    this.state = state;
    this.beginsNanos = new long[state.settings().leases() ? ROUNDS : 0];
  }

  void roundBegins(long newRound) {
    round = newRound;
    if (beginsNanos.length > 0) {
      beginsNanos[(int) (newRound % ROUNDS)] = state.nowNanos();
    }
  }

  /** Records the promise in a follower's response. */
  void promised(Progress follower, Message.AppendEntriesResponse response) {
    if (beginsNanos.length == 0
        || response.promiseMillis() == 0
        || response.round() == 0
        || round - response.round() >= ROUNDS) {
      return;
    }
    long drift = state.settings().leaseDriftPermille();
    long trustedNanos =
        response.promiseMillis() * NANOS_PER_MILLI / (1000 + drift) * (1000 - drift);
    follower.promised(beginsNanos[(int) (response.round() % ROUNDS)] + trustedNanos);
  }

  /** Disables the lease for the rest of the term. */
  void giveUp() {
    givenUp = true;
  }

  /** Serves the pending reads if the lease is valid; otherwise falls back to ReadIndex. */
  void serve(ProgressTracker followers, ReadQueue reads, long readIndex) {
    if (waiting.isEmpty()) {
      return;
    }
    if (!mayHold() || followers.quorumPromisedNanos() <= 0) {
      moveTo(reads);
      return;
    }
    state.note(Mark.LEASE_READ);
    while (!waiting.isEmpty()) {
      state.effects().readReady(waiting.removeFirst(), readIndex);
    }
  }

  private boolean mayHold() {
    return !givenUp
        && !state.transfer().isInProgress()
        && !state.log().isWriteStalled(state.nowNanos(), state.timeouts().electionNanos());
  }

  /** Queues a read until the end of the turn, when all events have been processed. */
  void add(long id) {
    waiting.add(id);
  }

  int size() {
    return waiting.size();
  }

  /** Moves the pending reads to the ReadIndex queue. */
  void moveTo(ReadQueue reads) {
    if (waiting.isEmpty()) {
      return;
    }
    state.note(Mark.LEASE_MISSING);
    while (!waiting.isEmpty()) {
      reads.add(waiting.removeFirst());
    }
  }
}
