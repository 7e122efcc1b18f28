package dev.balsa.node.driver;

import dev.balsa.core.Bytes;
import dev.balsa.node.RequestException;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.agents.NodeRequest.Proposal;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks proposals that have been appended but not yet applied on this member, by index and term,
 * and determines which are definitely lost and which are unknown. Confined to the applier's thread,
 * except for {@link #failAll}.
 */
final class PendingProposals {
  /*
   * Why "lost" is certain: applied entries are committed, and the committed entry at an index never
   * changes (State Machine Safety, §5.4.3). If the entry applied at a proposal's index has a
   * different term, the proposal is not there and never will be. Terms never decrease along a log,
   * so an applied entry with a newer term also proves that all older-term proposals at higher
   * indexes are lost, even before those indexes are rewritten. Truncating an entry from this
   * member's log proves nothing, because another member may still have it, become leader, and
   * commit it.
   *
   * Proposals are stored in a ring buffer with one slot per index from first to last. Proposals
   * with the same index and different terms are chained. The array is atomic for one case: if the
   * state machine never returns from apply, the closing thread fails the requests, and each future
   * keeps only its first result.
   */

  /** The maximum distance between the lowest and the highest index. */
  static final int SPAN_MAX = 1 << 20;

  private static final int CAPACITY_INITIAL = 1 << 10;

  private final RecentResults recent = new RecentResults();
  private volatile AtomicReferenceArray<@Nullable Proposal> slots =
      new AtomicReferenceArray<>(CAPACITY_INITIAL);
  private long first;
  private long last = -1;
  private int count;

  /** A lower bound on all deadlines. */
  private long earliestNanos = Long.MAX_VALUE;

  private long appliedIndex;
  private long appliedTerm;

  /** Returns the number of pending proposals. */
  int count() {
    return count;
  }

  /**
   * Adds proposals that were appended at consecutive indexes in one term, and completes those whose
   * outcome is already known.
   */
  void add(long firstIndex, long term, List<@Nullable Proposal> proposals) {
    for (int i = 0; i < proposals.size(); i++) {
      Proposal proposal = proposals.get(i);
      if (proposal != null) {
        add(firstIndex + i, term, proposal);
      }
    }
  }

  private void add(long index, long term, Proposal proposal) {
    if (index <= appliedIndex) {
      addLate(index, term, proposal);
    } else if (term < appliedTerm) {
      proposal.fail(lost(index, term, appliedTerm));
    } else if (ensureCapacity(index)) {
      AtomicReferenceArray<@Nullable Proposal> ring = slots;
      int at = (int) (index & (ring.length() - 1));
      proposal.appended(term, ring.get(at));
      ring.set(at, proposal);
      count++;
      earliestNanos = Math.min(earliestNanos, proposal.deadlineNanos());
    } else {
      proposal.fail(
          new Unknown(
              "the command was appended at index "
                  + index
                  + ", more than "
                  + SPAN_MAX
                  + " entries away from other pending commands; read the state to check "
                  + "whether it was applied"));
    }
  }

  private void addLate(long index, long term, Proposal proposal) {
    long actualTerm = recent.term(index);
    Bytes result = recent.result(index);
    if (actualTerm != 0 && actualTerm != term) {
      proposal.fail(lost(index, term, actualTerm));
    } else if (result != null) {
      proposal.succeed(result);
    } else {
      proposal.fail(
          new Unknown(
              "index "
                  + index
                  + " was applied before the leader's response arrived, and its result "
                  + "is no longer available; read the state to check the outcome"));
    }
  }

  private boolean ensureCapacity(long index) {
    if (count == 0) {
      first = index;
      last = index;
      return true;
    }
    long newFirst = Math.min(first, index);
    long newLast = Math.max(last, index);
    long span = newLast - newFirst + 1;
    if (span > SPAN_MAX) {
      return false;
    }
    if (span > slots.length()) {
      grow((int) span);
    }
    first = newFirst;
    last = newLast;
    return true;
  }

  private void grow(int span) {
    AtomicReferenceArray<@Nullable Proposal> from = slots;
    int capacity = Integer.highestOneBit(span - 1) << 1;
    AtomicReferenceArray<@Nullable Proposal> to = new AtomicReferenceArray<>(capacity);
    for (long i = first; i <= last; i++) {
      to.set((int) (i & (capacity - 1)), from.get((int) (i & (from.length() - 1))));
    }
    slots = to;
  }

  /** Completes the proposals at an applied index, and fails those that are now known to be lost. */
  void applied(long index, long term, Bytes result) {
    appliedIndex = index;
    recent.add(index, term, result);
    if (term != appliedTerm) {
      appliedTerm = term;
      sweep(proposal -> proposal.term() < term, olderThan(term));
    }
    if (count == 0 || index < first || index > last) {
      return;
    }
    AtomicReferenceArray<@Nullable Proposal> ring = slots;
    int at = (int) (index & (ring.length() - 1));
    Proposal proposal = ring.get(at);
    ring.lazySet(at, null);
    first = index + 1;
    while (proposal != null) {
      count--;
      if (proposal.term() == term) {
        proposal.succeed(result);
      } else {
        proposal.fail(lost(index, proposal.term(), term));
      }
      proposal = proposal.next();
    }
  }

  /**
   * Called when a snapshot is restored. It may or may not include the proposals up to its index, so
   * they complete as unknown.
   */
  void restored(long index, long term) {
    appliedIndex = index;
    if (count > 0 && first <= index) {
      failUpTo(index);
    }
    if (term != appliedTerm) {
      appliedTerm = term;
      sweep(proposal -> proposal.term() < term, olderThan(term));
    }
  }

  private void failUpTo(long upTo) {
    Unknown cause =
        new Unknown(
            "a snapshot replaced the entries up to "
                + upTo
                + "; read the state to check whether the command was applied");
    AtomicReferenceArray<@Nullable Proposal> ring = slots;
    long end = Math.min(upTo, last);
    for (; first <= end; first++) {
      int at = (int) (first & (ring.length() - 1));
      Proposal proposal = ring.get(at);
      ring.set(at, null);
      while (proposal != null) {
        count--;
        proposal.fail(cause);
        proposal = proposal.next();
      }
    }
  }

  /** Fails the proposals whose deadlines have passed. */
  void expire(long nowNanos) {
    if (nowNanos < earliestNanos) {
      return;
    }
    sweep(
        proposal -> proposal.deadlineNanos() <= nowNanos,
        new Unknown(
            "the command was appended but did not commit in time; it may still be "
                + "applied, so read the state to check"));
  }

  /**
   * Fails all proposals. Called when the applier has stopped or is stuck. This is the only method
   * that may be called from any thread.
   */
  void failAll(RequestException cause) {
    AtomicReferenceArray<@Nullable Proposal> ring = slots;
    for (int at = 0; at < ring.length(); at++) {
      Proposal proposal = ring.getAndSet(at, null);
      while (proposal != null) {
        proposal.fail(cause);
        proposal = proposal.next();
      }
    }
  }

  private void sweep(Predicate<Proposal> shouldFail, RequestException cause) {
    earliestNanos = Long.MAX_VALUE;
    if (count == 0) {
      return;
    }
    AtomicReferenceArray<@Nullable Proposal> ring = slots;
    long newFirst = Long.MAX_VALUE;
    long newLast = -1;
    for (long index = first; index <= last; index++) {
      int at = (int) (index & (ring.length() - 1));
      Proposal proposal = ring.get(at);
      Proposal kept = null;
      while (proposal != null) {
        Proposal next = proposal.next();
        if (shouldFail.test(proposal)) {
          count--;
          proposal.fail(cause);
        } else {
          earliestNanos = Math.min(earliestNanos, proposal.deadlineNanos());
          proposal.appended(proposal.term(), kept);
          kept = proposal;
        }
        proposal = next;
      }
      ring.set(at, kept);
      if (kept != null) {
        newFirst = Math.min(newFirst, index);
        newLast = index;
      }
    }
    first = newFirst;
    last = newLast;
  }

  private static NotDone olderThan(long term) {
    return new NotDone(
        NotDone.Reason.LOST,
        "the leader that accepted the command lost leadership, and an entry of term "
            + term
            + " precedes the command's index; it is safe to retry");
  }

  private static NotDone lost(long index, long term, long actualTerm) {
    return new NotDone(
        NotDone.Reason.LOST,
        "index "
            + index
            + " holds an entry of term "
            + actualTerm
            + ", not the command of term "
            + term
            + "; it is safe to retry");
  }
}
