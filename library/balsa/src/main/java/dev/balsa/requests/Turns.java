package dev.balsa.requests;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.member.ProgramThreads;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gives every member its turn where several change the same key by reading it and writing it back.
 */
public final class Turns {
  /*
   * The leader has the shortest way to the log. If its threads began again at once after each
   * success, the other members would lose every round until their time is over. So the threads of a
   * member wait for each other, and after a success the member leaves the key alone for a random
   * time, about as long as a call takes, if other members want the key too. It knows that from the
   * key's revision, which is not the one that this member wrote last: a call that loses its first
   * round raises the revision.
   *
   * Only fairness depends on this. A call that has waited for long goes on without its turn, so
   * functions that change other keys cannot block each other.
   */

  /** Keys that share a slot wait for each other, which costs time only. */
  private static final int SLOTS = 64;

  private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

  private final ProgramThreads threads;
  private final Slot[] slots = new Slot[SLOTS];

  private static final class Slot {
    private final ArrayDeque<CompletableFuture<Slot>> waiting = new ArrayDeque<>();
    private boolean isTaken;
    private volatile @Nullable Thread holder;
    private volatile long writtenRevision;

    /** Until then this member leaves the keys to the others. */
    private volatile long restUntilNanos;

    /** Ends when the turn has come. */
    synchronized CompletableFuture<Slot> enter() {
      if (!isTaken) {
        isTaken = true;
        return CompletableFuture.completedFuture(this);
      }
      CompletableFuture<Slot> turn = new CompletableFuture<>();
      waiting.add(turn);
      return turn;
    }

    /** Waits no longer; false if the turn has come meanwhile. */
    synchronized boolean leave(CompletableFuture<Slot> turn) {
      return turn.cancel(false);
    }

    /** The turn is over, and that of the next call that still waits has come. */
    synchronized void next() {
      CompletableFuture<Slot> turn = waiting.poll();
      while (turn != null && !turn.complete(this)) {
        turn = waiting.poll();
      }
      isTaken = turn != null;
    }
  }

  public Turns(ProgramThreads threads) {
    this.threads = threads;
    for (int i = 0; i < SLOTS; i++) {
      slots[i] = new Slot();
    }
  }

  /** Waits for the turn of a call. A call within another one of the same thread has its turn. */
  public Turn take(Bytes key) {
    return new Turn(slots[Math.floorMod(key.hashCode(), SLOTS)], threads);
  }

  /** One call, from its first read to its end. */
  public static final class Turn implements AutoCloseable {
    private final Slot slot;
    private final ProgramThreads threads;
    private final boolean isHeld;
    private final long beganNanos;
    private boolean isContended;
    private int lost;

    private Turn(Slot slot, ProgramThreads threads) {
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
        long restNanos = slot.restUntilNanos - threads.nanos();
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

    /** An attempt begins after the key was read, with this revision; 0 if there was none. */
    public void begins(long revision) {
      isContended |= lost > 0 || (slot.writtenRevision != 0 && revision != slot.writtenRevision);
    }

    /**
     * What the next attempt does if it is lost, before it reads the key again: raise the revision,
     * so that the member that wrote last sees that others want the key too.
     */
    public List<RequestOp> ifLost(Bytes key) {
      if (lost != 0) {
        return List.of();
      }
      Compare exists =
          new Compare(
              key, Bytes.EMPTY, Compare.Relation.GREATER, Compare.Target.VERSION, 0, Bytes.EMPTY);
      PutRequest touch = new PutRequest(key, Bytes.EMPTY, 0, false, true, true);
      return List.of(new TxnRequest(List.of(exists), List.of(touch), List.of()));
    }

    /** The attempt has ended. */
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
        // The time makes the pauses of the members differ, and those of a simulation the same.
        slot.restUntilNanos = nowNanos + new SplittableRandom(nowNanos).nextLong(longest + 1);
      }
      slot.holder = null;
      slot.next();
    }
  }
}
