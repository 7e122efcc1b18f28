package dev.balsa.internal.requests;

import dev.balsa.core.Bytes;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Provides fairness among members that contend for a key with read-modify-write operations. */
public final class ContentionBackoff {
  /*
   * The leader has the lowest latency to the log. If its threads retried immediately after each
   * success, the other members would lose every round and time out. The threads of a member
   * therefore take turns, and after a contended success the member backs off for a random time of
   * about one call's duration. It detects contention when the key's revision differs from the one
   * it last wrote, because a call that loses its first round bumps the revision. Only fairness
   * depends on this. A call that waits too long proceeds without its turn, so functions that modify
   * other keys cannot deadlock.
   */

  /** Keys that share a slot wait for each other, which affects only latency. */
  private static final int SLOTS = 64;

  private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

  private final ApplicationThreads threads;
  private final Slot[] slots = new Slot[SLOTS];

  private static final class Slot {
    private final ArrayDeque<CompletableFuture<Slot>> waiting = new ArrayDeque<>();
    private boolean isTaken;
    private volatile @Nullable Thread holder;
    private volatile long writtenRevision;

    /** The time until which this member backs off. */
    private volatile long backoffUntilNanos;

    /** Returns a future that completes when the caller acquires the slot. */
    synchronized CompletableFuture<Slot> enter() {
      if (!isTaken) {
        isTaken = true;
        return CompletableFuture.completedFuture(this);
      }
      CompletableFuture<Slot> turn = new CompletableFuture<>();
      waiting.add(turn);
      return turn;
    }

    /** Cancels a wait. Returns false if the slot was acquired concurrently. */
    synchronized boolean leave(CompletableFuture<Slot> turn) {
      return turn.cancel(false);
    }

    /** Releases the slot to the next waiter. */
    synchronized void next() {
      CompletableFuture<Slot> turn = waiting.poll();
      while (turn != null && !turn.complete(this)) {
        turn = waiting.poll();
      }
      isTaken = turn != null;
    }
  }

  public ContentionBackoff(ApplicationThreads threads) {
    this.threads = threads;
    for (int i = 0; i < SLOTS; i++) {
      slots[i] = new Slot();
    }
  }

  /** Waits for the key's slot. A nested call on the same thread proceeds immediately. */
  public Permit acquire(Bytes key) {
    return new Permit(slots[Math.floorMod(key.hashCode(), SLOTS)], threads);
  }

  /** Returns a permit that never waits, for a write that is only buffered. */
  static Permit uncontended(ApplicationThreads threads) {
    return new Permit(new Slot(), threads);
  }

  /** One read-modify-write call, including its retries. */
  public static final class Permit implements AutoCloseable {
    private final Slot slot;
    private final ApplicationThreads threads;
    private final boolean isHeld;
    private final long beganNanos;
    private boolean isContended;
    private int lost;

    private Permit(Slot slot, ApplicationThreads threads) {
      this.slot = slot;
      this.threads = threads;
      this.isHeld = !Thread.currentThread().equals(slot.holder) && await();
      this.beganNanos = threads.nanos();
    }

    private boolean await() {
      CompletableFuture<Slot> turn = slot.enter();
      try {
        if (!threads.await(turn, WAIT_NANOS_MAX) && slot.leave(turn)) {
          return false;
        }
        long restNanos = slot.backoffUntilNanos - threads.nanos();
        if (restNanos > 0) {
          threads.await(new CompletableFuture<>(), restNanos);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        if (slot.leave(turn)) {
          return false;
        }
      }
      slot.holder = Thread.currentThread();
      return true;
    }

    /** Records the revision that an attempt has read, or 0 if the key was absent. */
    public void begins(long revision) {
      isContended |= lost > 0 || (slot.writtenRevision != 0 && revision != slot.writtenRevision);
    }

    /**
     * Returns the operations to run if the next attempt fails. They bump the key's revision, so
     * that the last writer detects the contention.
     */
    public List<RequestOp> onConflict(Bytes key) {
      if (lost != 0) {
        return List.of();
      }
      Compare exists =
          new Compare(
              key, Bytes.EMPTY, Compare.Relation.GREATER, Compare.Target.VERSION, 0, Bytes.EMPTY);
      PutRequest touch = new PutRequest(key, Bytes.EMPTY, 0, false, true, true);
      return List.of(new TxnRequest(List.of(exists), List.of(touch), List.of()));
    }

    /** Records the outcome of an attempt. */
    public void ended(boolean succeeded, long revision) {
      if (succeeded) {
        slot.writtenRevision = revision;
      } else {
        lost++;
      }
    }

    @Override
    public void close() {
      if (!isHeld) {
        return;
      }
      if (isContended) {
        long nowNanos = threads.nanos();
        long longest = Math.min(2 * (nowNanos - beganNanos), PAUSE_NANOS_MAX);
        // Seeding with the time varies the backoff between members but keeps simulations
        // deterministic.
        slot.backoffUntilNanos = nowNanos + new SplittableRandom(nowNanos).nextLong(longest + 1);
      }
      slot.holder = null;
      slot.next();
    }
  }
}
