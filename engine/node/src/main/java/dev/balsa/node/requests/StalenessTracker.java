package dev.balsa.node.requests;

import dev.balsa.node.Consistency;
import dev.balsa.node.ReadResult;
import dev.balsa.node.turns.Request.Query;

/** Tracks how stale the state of the applier is. For the applier's thread. */
public final class StalenessTracker {
  /*
   * The time of the leader's last message does not tell how stale the state is: the message may
   * have been delayed, and the leader may have been replaced. But once a read that began at some
   * time of this member's clock has been confirmed, and its index is applied, the state reflects
   * all entries that were committed before that time. So each linearizable read gives a bound for
   * later reads, with one clock only.
   */

  private static final long NANOS_PER_MILLI = 1_000_000;

  private boolean known;
  private long asOfNanos;

  /** A read that began at a time may be answered. */
  public void confirmed(long askedNanos) {
    if (!known || askedNanos - asOfNanos > 0) {
      known = true;
      asOfNanos = askedNanos;
    }
  }

  /** Whether the state is fresh enough for a read. */
  public boolean suffices(Consistency consistency, long nowNanos) {
    return switch (consistency) {
      case Consistency.Local local -> true;
      case Consistency.Bounded bounded ->
          known && nowNanos - asOfNanos <= bounded.maxStalenessMillis() * NANOS_PER_MILLI;
      case Consistency.Linearizable never -> false;
      case Consistency.Lease never -> false;
    };
  }

  /** As {@link ReadResult#staleMillis}, rounded up. */
  public long staleMillis(Query<?> query, long nowNanos) {
    return switch (query.consistency()) {
      case Consistency.Linearizable fresh -> 0;
      case Consistency.Lease fresh -> 0;
      case Consistency.Local local -> staleMillis(nowNanos);
      case Consistency.Bounded bounded -> staleMillis(nowNanos);
    };
  }

  private long staleMillis(long nowNanos) {
    return known
        ? (nowNanos - asOfNanos + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI
        : ReadResult.UNKNOWN;
  }
}
