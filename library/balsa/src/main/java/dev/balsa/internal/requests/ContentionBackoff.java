package dev.balsa.internal.requests;

import dev.balsa.core.Bytes;
import dev.balsa.internal.backend.Backend;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import java.util.ArrayDeque;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Provides fairness among processes that contend for a key with read-modify-write operations. */
public final class ContentionBackoff {
  /*
   * Members have the lowest latency to the log. If their threads retried immediately after each
   * success, all other processes would lose every round and time out. So the winner backs off, not
   * the loser. A call that finds the key contended pauses its process for a random time after it has
   * succeeded: up to four times the duration of its attempt, and less if it has lost rounds itself.
   * The threads of a process take turns, so that they pause together.
   *
   * The key does not show that a caller keeps losing. Such a call therefore grants a signal: a short
   * lease whose ID depends on the key. Unlike a write, a lease needs no permission, reaches no
   * listener and removes itself. A process that keeps writing a key looks for the signal after each
   * success under contention, and otherwise from time to time. Each time it finds it, it doubles
   * the pause.
   *
   * Losers learn of their loss together, and the one nearest to the leader would win each retry. So
   * a call yields briefly after its first losses, and one that has lost more often goes first.
   *
   * Only fairness depends on this. A call that waits too long proceeds without the slot, so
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

  /**
   * A process that sees no contention looks for a signal after this many attempts and this time.
   */
  private static final int CHECK_ATTEMPTS = 8;

  private static final long CHECK_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

  /** The number of losses from which a call signals. */
  private static final int SIGNAL_LOSSES = 4;

  private static final int SIGNAL_SECONDS = 1;

  private final Backend backend;
  private final ApplicationThreads threads;
  private final Slot[] slots = new Slot[SLOTS];

  /**
   * The last successful write of this process in a slot.
   *
   * @param version the version that it gave the key
   * @param pauseNanos the limit of the last pause
   * @param untilNanos the time until which this process leaves the key to others
   * @param checkNanos the time from which it looks for a signal again
   */
  private record Win(Bytes key, long version, long pauseNanos, long untilNanos, long checkNanos) {}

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
      CompletableFuture<Slot> acquired = new CompletableFuture<>();
      waiting.add(acquired);
      return acquired;
    }

    /** Cancels a wait. Returns false if the slot was acquired concurrently. */
    synchronized boolean leave(CompletableFuture<Slot> acquired) {
      return acquired.cancel(false);
    }

    /** Releases the slot to the next waiter. */
    synchronized void next() {
      CompletableFuture<Slot> acquired = waiting.poll();
      while (acquired != null && !acquired.complete(this)) {
        acquired = waiting.poll();
      }
      isTaken = acquired != null;
    }
  }

  public ContentionBackoff(Backend backend) {
    this.backend = backend;
    this.threads = backend.threads();
    for (int i = 0; i < SLOTS; i++) {
      slots[i] = new Slot();
    }
  }

  private static long signalId(Bytes key) {
    return LeaseGrantRequest.timerId(Integer.toUnsignedLong(key.hashCode()));
  }

  /** Removes the signal of a key, and returns whether there was one. Ignores failures. */
  private boolean takeSignal(Bytes key) {
    // Only a renewal can look for a lease without being rejected.
    CompletableFuture<Boolean> found =
        backend.renew(signalId(key)).handle((seconds, failure) -> failure == null && seconds > 0);
    if (!await(found, WAIT_NANOS_MAX) || !found.getNow(false)) {
      return false;
    }
    var unused = backend.writeIdempotent(new LeaseRevokeRequest(signalId(key)));
    return true;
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
  public Permit immediatePermit() {
    return new Permit(null);
  }

  private boolean enter(Slot slot) {
    CompletableFuture<Slot> acquired = slot.enter();
    return await(acquired, WAIT_NANOS_MAX) || !slot.leave(acquired);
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

    /**
     * Records that an attempt has failed, and may wait before the next one.
     *
     * @param key the key whose writers should pause, if it is known
     */
    void lost(@Nullable Bytes key) {
      losses++;
      if (key != null && losses >= SIGNAL_LOSSES) {
        var unused = backend.writeIdempotent(new LeaseGrantRequest(signalId(key), SIGNAL_SECONDS));
      }
      if (losses <= YIELDING_LOSSES) {
        long yieldNanos = (threads.nanos() - attemptNanos) / YIELD_DIVISOR;
        await(new CompletableFuture<>(), Math.min(yieldNanos, PAUSE_NANOS_MAX));
      }
      attemptNanos = threads.nanos();
    }

    /** Records that an attempt has replaced a pair, or created the key. */
    void won(Bytes key, @Nullable KeyValue replaced) {
      long nowNanos = threads.nanos();
      long tookNanos = nowNanos - attemptNanos;
      long version = replaced == null ? 0 : replaced.version();
      Win last = lastWin(key);
      boolean isOvertaken =
          losses > 0 || (last != null && version > 0 && version != last.version());
      long pauseNanos = last == null ? 0 : last.pauseNanos();
      long checkNanos = nowNanos + Math.max(CHECK_NANOS_MIN, CHECK_ATTEMPTS * tookNanos);
      boolean isSignaled = false;
      // A longer gap between its writes already leaves others more time than a pause.
      if (last != null && attemptNanos - last.untilNanos() < PAUSE_NANOS_MAX) {
        if (isOvertaken || nowNanos - last.checkNanos() >= 0) {
          isSignaled = takeSignal(key);
        } else {
          checkNanos = last.checkNanos();
        }
      }
      long sleepNanos = 0;
      if (isOvertaken || isSignaled) {
        pauseNanos = Math.max(4 * tookNanos / (1 + losses), isSignaled ? 2 * pauseNanos : 0);
        pauseNanos = Math.min(pauseNanos, PAUSE_NANOS_MAX);
        // Seeding with the time varies the pause between processes but keeps simulations
        // deterministic.
        sleepNanos = new SplittableRandom(nowNanos).nextLong(pauseNanos + 1);
        checkNanos = nowNanos;
      }
      slot(key).win = new Win(key, version + 1, pauseNanos, nowNanos + sleepNanos, checkNanos);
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
