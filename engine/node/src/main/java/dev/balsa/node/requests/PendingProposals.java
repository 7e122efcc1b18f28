package dev.balsa.node.requests;

import dev.balsa.core.Bytes;
import dev.balsa.node.RequestException;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.turns.Request.Proposal;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Proposals that were appended to a log and not applied here yet, by index and term. Tells which of
 * them are certainly lost and which are unknown. Used by the applier's thread, except for {@link
 * #failAll}.
 */
public final class PendingProposals {
  /*
   * Why "lost" is certain: applied entries are committed, and the committed entry at an index
   * never changes (State Machine Safety, §5.4.3). So if the entry applied at a proposal's index
   * has another term, the proposal is not there and never will be. Terms never decrease along a
   * log. So an applied entry of a newer term also proves that every proposal of an older term at a
   * higher index is lost, before those indexes are written again. The removal of an entry from
   * this member's log proves nothing: another member may still have it, lead, and commit it.
   *
   * The proposals are in a ring with one slot for each index from first to last. Proposals at the
   * same index in different terms form a chain. The slots are an atomic array for one case: if the
   * state machine never returns from apply, the thread that closes the node answers the clients,
   * and each future accepts only its first answer.
   */

  /** Largest distance between the lowest and the highest index, in entries. */
  static final int SPAN_MAX = 1 << 20;

  private static final int CAPACITY_INITIAL = 1 << 10;

  private final RecentResults recent = new RecentResults();
  private volatile AtomicReferenceArray<@Nullable Proposal> slots =
      new AtomicReferenceArray<>(CAPACITY_INITIAL);
  private long first;
  private long last = -1;
  private int count;

  /** A lower bound of all deadlines. */
  private long earliestNanos = Long.MAX_VALUE;

  private long appliedIndex;
  private long appliedTerm;

  /** The number of waiting proposals. */
  public int count() {
    return count;
  }

  /**
   * Adds proposals that were appended at consecutive indexes in one term. Ends those whose outcome
   * is already known.
   */
  public void file(long firstIndex, long term, List<@Nullable Proposal> proposals) {
    for (int i = 0; i < proposals.size(); i++) {
      Proposal proposal = proposals.get(i);
      if (proposal != null) {
        file(firstIndex + i, term, proposal);
      }
    }
  }

  private void file(long index, long term, Proposal proposal) {
    if (index <= appliedIndex) {
      fileLate(index, term, proposal);
    } else if (term < appliedTerm) {
      proposal.fail(lost(index, term, appliedTerm));
    } else if (makeRoom(index)) {
      AtomicReferenceArray<@Nullable Proposal> ring = slots;
      int at = (int) (index & (ring.length() - 1));
      proposal.filed(term, ring.get(at));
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
                  + " entries from others that wait here; read the state to learn whether it was"
                  + " applied"));
    }
  }

  private void fileLate(long index, long term, Proposal proposal) {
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
                  + " was applied before the leader's answer came, and its result is no longer"
                  + " kept; read the state to learn what it is now"));
    }
  }

  private boolean makeRoom(long index) {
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

  /** An entry was applied: ends the proposals at its index, and those that are now proven lost. */
  public void applied(long index, long term, Bytes result) {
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
   * A snapshot replaced the entries up to an index. It may or may not include the proposals there,
   * so they end as unknown.
   */
  public void restored(long index, long term) {
    appliedIndex = index;
    if (count > 0 && first <= index) {
      jump(index);
    }
    if (term != appliedTerm) {
      appliedTerm = term;
      sweep(proposal -> proposal.term() < term, olderThan(term));
    }
  }

  private void jump(long upTo) {
    Unknown cause =
        new Unknown(
            "a snapshot replaced the entries up to "
                + upTo
                + "; read the state to learn whether the command is among them");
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

  /** Ends the proposals whose deadline has passed. */
  public void expire(long nowNanos) {
    if (nowNanos < earliestNanos) {
      return;
    }
    sweep(
        proposal -> proposal.deadlineNanos() <= nowNanos,
        new Unknown(
            "the command was appended but did not commit in time; it may still be applied,"
                + " read the state to learn whether it was"));
  }

  /**
   * Ends all proposals. The only method for any thread, called when the applier has stopped or is
   * stuck.
   */
  public void failAll(RequestException cause) {
    AtomicReferenceArray<@Nullable Proposal> ring = slots;
    for (int at = 0; at < ring.length(); at++) {
      Proposal proposal = ring.getAndSet(at, null);
      while (proposal != null) {
        proposal.fail(cause);
        proposal = proposal.next();
      }
    }
  }

  private void sweep(Predicate<Proposal> over, RequestException cause) {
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
        if (over.test(proposal)) {
          count--;
          proposal.fail(cause);
        } else {
          earliestNanos = Math.min(earliestNanos, proposal.deadlineNanos());
          proposal.filed(proposal.term(), kept);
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
        "the leader that took the command lost leadership, and an entry of term "
            + term
            + " stands before the place the command had; it is safe to try again");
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
            + "; it is safe to try again");
  }
}
