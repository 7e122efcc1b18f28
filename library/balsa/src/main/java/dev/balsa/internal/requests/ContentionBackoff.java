package dev.balsa.internal.requests;

import dev.balsa.core.Bytes;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Provides fairness among processes that contend for a key with read-modify-write operations. */
public final class ContentionBackoff {
  /*
   * Members have the lowest latency to the log. If their threads retried immediately after each
   * success, all other processes would lose every round and time out. So the winner backs off, not
   * the loser. A call that loses touches the key: it rewrites the same value. The last writer then
   * finds another version than it expects, and after its next success it pauses for a random time:
   * up to four times the duration of its attempt, and less if it has lost rounds itself. Each time
   * it finds only touches, no other process has won during its pause, so it doubles the pause. The threads of
   * a process take turns, so that they pause together.
   *
   * Losers learn of their loss together, and the one nearest to the leader would win each retry. So
   * a call yields briefly after its first losses, and one that has lost more often goes first.
   *
   * Only fairness depends on this. A call that waits too long proceeds without its turn, so
   * functions that modify other keys cannot deadlock.
   */

  /** Keys that share a slot wait for each other, which affects only latency. */
  private static final int SLOTS = 64;

  private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(400);

  /**
   * The number of losses after which a call stops yielding, and the part of an attempt it waits.
   */
  private static final int YIELDING_LOSSES = 8;

  private static final int YIELD_DIVISOR = 3;

  /** A larger value is compared by revision, so that the request does not carry two values. */
  private static final int COMPARED_BYTES_MAX = 16 << 10;

  private final ApplicationThreads threads;
  private final Slot[] slots = new Slot[SLOTS];

  /**
   * The last successful write of this process in a slot.
   *
   * @param version the version of the key, unless it was touched
   * @param pauseNanos the limit of the last pause
   * @param untilNanos the time until which this process leaves the key to others
   */
  private record Win(Bytes key, long version, int valueHash, long pauseNanos, long untilNanos) {}

  private static final class Slot {
    private final ArrayDeque<CompletableFuture<Slot>> waiting = new ArrayDeque<>();
    private boolean isTaken;
    private volatile @Nullable Thread holder;
    private volatile @Nullable Win win;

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

  /**
   * Returns the condition that a key still has the value of a pair. It ignores touches if it can.
   * That is safe for a write that depends only on the value.
   */
  static Compare sameValue(KeyValue pair) {
    return pair.valueLength() > COMPARED_BYTES_MAX
        ? Compare.unchanged(pair.key(), pair.modRevision())
        : Compare.ofValue(pair.key(), Compare.Relation.EQUAL, pair.value());
  }

  private Slot slot(Bytes key) {
    return slots[Math.floorMod(key.hashCode(), SLOTS)];
  }

  private @Nullable Win lastWin(Bytes key) {
    Win win = slot(key).win;
    return win != null && win.key().equals(key) ? win : null;
  }

  /** Waits for the key's slot. A nested call on the same thread proceeds immediately. */
  public Permit acquire(Bytes key) {
    Slot slot = slot(key);
    if (Thread.currentThread().equals(slot.holder) || !enter(slot)) {
      return new Permit(null);
    }
    slot.holder = Thread.currentThread();
    awaitPause(key);
    return new Permit(slot);
  }

  /** Returns a permit without waiting, for a call that does not know its key in advance. */
  public Permit withoutTurn() {
    return new Permit(null);
  }

  private boolean enter(Slot slot) {
    CompletableFuture<Slot> turn = slot.enter();
    return await(turn, WAIT_NANOS_MAX) || !slot.leave(turn);
  }

  /** Waits while this process leaves a key to others. */
  void awaitPause(Bytes key) {
    Win win = lastWin(key);
    long restNanos = win == null ? 0 : win.untilNanos() - threads.nanos();
    if (restNanos > 0) {
      await(new CompletableFuture<>(), restNanos);
    }
  }

  private boolean await(CompletableFuture<?> future, long nanos) {
    try {
      return threads.await(future, nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** One read-modify-write call, including its retries. */
  public final class Permit implements AutoCloseable {
    private final @Nullable Slot held;
    private long attemptNanos = threads.nanos();
    private int losses;

    private Permit(@Nullable Slot held) {
      this.held = held;
    }

    /** Returns the operations to run if the next attempt fails, which may touch the key. */
    List<RequestOp> onConflict(@Nullable KeyValue pair, Bytes key) {
      // Repeated touches would make all comparisons by revision fail.
      if (losses > 0 && pair != null && pair.valueLength() > COMPARED_BYTES_MAX) {
        return List.of();
      }
      Compare exists = Compare.of(key, Compare.Target.VERSION, Compare.Relation.GREATER, 0);
      PutRequest touch = new PutRequest(key, Bytes.EMPTY, 0, false, true, true);
      return List.of(new TxnRequest(List.of(exists), List.of(touch), List.of()));
    }

    /** Records that an attempt has failed, and may wait before the next one. */
    void lost() {
      if (++losses <= YIELDING_LOSSES) {
        long yieldNanos = (threads.nanos() - attemptNanos) / YIELD_DIVISOR;
        await(new CompletableFuture<>(), Math.min(yieldNanos, PAUSE_NANOS_MAX));
      }
      attemptNanos = threads.nanos();
    }

    /** Records that an attempt has replaced a pair, or created the key. */
    void won(@Nullable KeyValue replaced, PutRequest put) {
      long nowNanos = threads.nanos();
      Win last = lastWin(put.key());
      long pauseNanos = last == null ? 0 : last.pauseNanos();
      long sleepNanos = 0;
      long version = replaced == null ? 0 : replaced.version();
      if (losses > 0 || (last != null && version > 0 && version != last.version())) {
        boolean isOnlyTouched =
            last != null && replaced != null && replaced.value().hashCode() == last.valueHash();
        long baseNanos = 4 * (nowNanos - attemptNanos) / (1 + losses);
        pauseNanos = Math.max(baseNanos, isOnlyTouched ? 2 * pauseNanos : 0);
        pauseNanos = Math.min(pauseNanos, PAUSE_NANOS_MAX);
        // Seeding with the time varies the pause between processes but keeps simulations
        // deterministic.
        sleepNanos = new SplittableRandom(nowNanos).nextLong(pauseNanos + 1);
      }
      slot(put.key()).win =
          new Win(
              put.key(), version + 1, put.value().hashCode(), pauseNanos, nowNanos + sleepNanos);
    }

    @Override
    public void close() {
      if (held != null) {
        held.holder = null;
        held.next();
      }
    }
  }
}
