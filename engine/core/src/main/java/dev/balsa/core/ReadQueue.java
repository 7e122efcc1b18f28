package dev.balsa.core;

/**
 * Implements ReadIndex, which serves linearizable reads without writing to the log (dissertation
 * §6.4). Each read waits until a majority has acknowledged a round of AppendEntries that started
 * after the read arrived. All reads of a turn share one round.
 */
final class ReadQueue {
  /**
   * The maximum number of unconfirmed rounds started for reads. Further reads wait for a
   * confirmation or for the next heartbeat, which on a long link doubles their latency.
   */
  static final int ROUNDS_MAX = 64;

  private final LongQueue ids = new LongQueue();
  private final LongQueue rounds = new LongQueue();
  private final LongQueue readIndexes = new LongQueue();
  private final LongQueue counts = new LongQueue();
  private int withoutRound;

  int size() {
    return ids.size();
  }

  void add(long id) {
    ids.add(id);
    withoutRound++;
  }

  /** Returns whether a round should be started for pending reads. */
  boolean needsRound() {
    return withoutRound > 0 && rounds.size() < ROUNDS_MAX;
  }

  /** Assigns all unassigned reads to a new round. */
  void roundBegins(long round, long readIndex) {
    if (withoutRound > 0) {
      rounds.add(round);
      readIndexes.add(readIndex);
      counts.add(withoutRound);
      withoutRound = 0;
    }
  }

  /** Releases the reads of all rounds up to the given one, which a majority has acknowledged. */
  void confirmed(long round, EffectCollector effects) {
    while (!rounds.isEmpty() && rounds.first() <= round) {
      rounds.removeFirst();
      long readIndex = readIndexes.removeFirst();
      for (long count = counts.removeFirst(); count > 0; count--) {
        effects.readReady(ids.removeFirst(), readIndex);
      }
    }
  }

  /** Rejects all pending reads because leadership was lost. */
  void rejectAll(State state) {
    if (ids.isEmpty()) {
      return;
    }
    state.note(RarePath.READS_LOST);
    while (!ids.isEmpty()) {
      state.reject(ids.removeFirst(), Rejection.LEADERSHIP_LOST);
    }
  }
}
