package dev.balsa.internal.threads;

import dev.balsa.log.AsyncLogger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Notifies the application when it gains or loses leadership of the cluster or of an election. For
 * an election, the fencing token takes the place of the term. Thread-safe.
 */
public final class LeaderCallbacks {
  /*
   * Other threads only update the term and signal the change. A single thread invokes the callbacks
   * in order: onLeader, then onFollower for each term, and never onLeader for a term that is
   * already over. A slow callback delays later callbacks, but never the node.
   */

  private static final System.Logger LOGGER = AsyncLogger.of(LeaderCallbacks.class);

  /** An onLeader callback and the last term passed to it. Confined to the callback thread. */
  private static final class LeaderListener {
    private final LongConsumer listener;
    private long notifiedTerm;

    LeaderListener(LongConsumer listener) {
      this.listener = listener;
    }
  }

  private final String threadName;
  private final ApplicationThreads threads;
  private final ReentrantLock lock = new ReentrantLock();
  private final List<LeaderListener> leaderListeners = new ArrayList<>();
  private final List<LongConsumer> followerListeners = new ArrayList<>();
  private final CompletableFuture<Object> ended = new CompletableFuture<>();
  private volatile @Nullable Thread thread;

  /** Completes on the next change. Guarded by the lock. */
  private CompletableFuture<Object> changed = new CompletableFuture<>();

  private volatile CompletableFuture<Object> followerNotified =
      CompletableFuture.completedFuture(true);

  /** The term in which the application is the leader, or 0. Guarded by the lock. */
  private volatile long readyTerm;

  /** The term last announced to the application, or 0. Confined to the callback thread. */
  private long announcedTerm;

  private boolean hasChange;
  private boolean closed;

  /** The term whose onLeader callbacks are running, or 0. Guarded by the lock. */
  private long onLeaderTerm;

  public LeaderCallbacks(String threadName, ApplicationThreads threads) {
    this.threadName = threadName;
    this.threads = threads;
  }

  public void start() {
    thread = threads.start(threadName, this::run);
  }

  /**
   * Sets the term in which the application is the leader, or 0 for none. Never waits for a
   * callback.
   */
  public void leads(long term) {
    lock.lock();
    try {
      readyTerm = closed ? 0 : term;
      signalChange();
    } finally {
      lock.unlock();
    }
  }

  /** Ends a term, unless it is already over. Never waits for a callback. */
  public void end(long term) {
    lock.lock();
    try {
      if (readyTerm == term) {
        leads(0);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Waits until onFollower has returned for the last announced term. */
  public void awaitFollowerNotified() throws InterruptedException {
    threads.await(followerNotified, Long.MAX_VALUE);
  }

  /** Returns whether {@link #awaitFollowerNotified} would return immediately. */
  public boolean isFollowerNotified() {
    return followerNotified.isDone();
  }

  public boolean hasFollowerListener() {
    return !copy(followerListeners).isEmpty();
  }

  public boolean isCallbackThread() {
    return Thread.currentThread().equals(thread);
  }

  private void signalChange() {
    hasChange = true;
    CompletableFuture<Object> before = changed;
    changed = new CompletableFuture<>();
    before.complete(this);
  }

  /**
   * Returns the term in which the application is the leader, or 0. Its callbacks may still be
   * pending.
   */
  public long term() {
    return readyTerm;
  }

  /** Registers a callback for gaining leadership. It is also called if already the leader. */
  public void onLeader(LongConsumer listener) {
    Objects.requireNonNull(listener, "listener");
    lock.lock();
    try {
      leaderListeners.add(new LeaderListener(listener));
      signalChange();
    } finally {
      lock.unlock();
    }
  }

  /** Registers a callback for losing leadership. */
  public void onFollower(LongConsumer listener) {
    Objects.requireNonNull(listener, "listener");
    lock.lock();
    try {
      followerListeners.add(listener);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits for leadership and returns the term, or empty if the timeout elapses or the member stops.
   */
  public OptionalLong await(Duration timeout) throws InterruptedException {
    long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
    long deadlineNanos = threads.nanos() + timeoutNanos;
    for (long left = timeoutNanos; ; left = deadlineNanos - threads.nanos()) {
      CompletableFuture<Object> next;
      lock.lockInterruptibly();
      try {
        if (readyTerm != 0) {
          return OptionalLong.of(readyTerm);
        }
        if (closed || left <= 0) {
          return OptionalLong.empty();
        }
        next = changed;
      } finally {
        lock.unlock();
      }
      threads.await(next, left);
    }
  }

  /** Reports the loss of leadership, and waits up to the given time for the callbacks to return. */
  public void close(long waitMillis) {
    lock.lock();
    try {
      closed = true;
      leads(0);
    } finally {
      lock.unlock();
    }
    Thread callbacks = thread;
    if (callbacks == null || callbacks.equals(Thread.currentThread())) {
      return;
    }
    try {
      if (!threads.await(ended, TimeUnit.MILLISECONDS.toNanos(waitMillis))) {
        interruptOnLeader();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      interruptOnLeader();
    }
  }

  /**
   * Interrupts an onLeader callback whose term is over. It never interrupts onFollower, which would
   * then return before the leader's work has stopped.
   */
  public void interruptOnLeader() {
    lock.lock();
    try {
      if (onLeaderTerm != 0 && onLeaderTerm != readyTerm) {
        threads.interrupt(Objects.requireNonNull(thread));
      }
    } finally {
      lock.unlock();
    }
  }

  private void setOnLeaderTerm(long term) {
    lock.lock();
    try {
      onLeaderTerm = term;
      Thread.interrupted(); // Clears an interrupt that was meant for onLeader.
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    try {
      dispatchLoop();
    } finally {
      ended.complete(this);
    }
  }

  private void dispatchLoop() {
    while (awaitChange()) {
      long ready = readyTerm;
      if (announcedTerm != 0 && announcedTerm != ready) {
        long over = announcedTerm;
        announcedTerm = 0;
        copy(followerListeners).forEach(listener -> invoke(listener, over));
        followerNotified.complete(this);
      }
      if (ready != 0) {
        if (announcedTerm == 0) {
          followerNotified = new CompletableFuture<>();
        }
        announcedTerm = ready;
        setOnLeaderTerm(ready);
        for (LeaderListener listener : copy(leaderListeners)) {
          // The term may have ended while the previous listener was running.
          if (listener.notifiedTerm != ready && readyTerm == ready) {
            listener.notifiedTerm = ready;
            invoke(listener.listener, ready);
          }
        }
        setOnLeaderTerm(0);
      }
    }
  }

  /** Waits for a change since the last call. Returns false once closed. */
  private boolean awaitChange() {
    while (true) {
      CompletableFuture<Object> next;
      lock.lock();
      try {
        if (hasChange) {
          hasChange = false;
          return true;
        }
        if (closed) {
          return false;
        }
        next = changed;
      } finally {
        lock.unlock();
      }
      try {
        threads.await(next, Long.MAX_VALUE);
      } catch (InterruptedException meantForCallback) {
        // A callback has left its interrupt status set.
      }
    }
  }

  private <L> List<L> copy(List<L> listeners) {
    lock.lock();
    try {
      return List.copyOf(listeners);
    } finally {
      lock.unlock();
    }
  }

  private static void invoke(LongConsumer listener, long term) {
    try {
      listener.accept(term);
    } catch (Throwable thrown) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "a leadership callback threw an exception for the term or token " + term + "; continuing",
          thrown);
    }
  }
}
