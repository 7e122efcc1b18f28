package dev.balsa.internal.threads;

import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.Subscription;
import java.time.Duration;
import java.util.Objects;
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
  private final CallbackList<LeaderListener> leaderListeners;
  private final CallbackList<LongConsumer> followerListeners;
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

  /** The failure that the subscriptions report, or null. */
  private volatile @Nullable Exception stopCause;

  /** The term whose onLeader callbacks are running, or 0. Guarded by the lock. */
  private long onLeaderTerm;

  public LeaderCallbacks(String threadName, ApplicationThreads threads) {
    this.threadName = threadName;
    this.threads = threads;
    this.leaderListeners = new CallbackList<>(threads);
    this.followerListeners = new CallbackList<>(threads);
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
    return !followerListeners.isEmpty();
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
  public Subscription onLeader(LongConsumer listener) {
    Objects.requireNonNull(listener, "listener");
    Subscription subscription = leaderListeners.add(new LeaderListener(listener));
    lock.lock();
    try {
      signalChange();
    } finally {
      lock.unlock();
    }
    return subscription;
  }

  /** Registers a callback for losing leadership. */
  public Subscription onFollower(LongConsumer listener) {
    return followerListeners.add(listener);
  }

  /** Waits for leadership. Returns false if the timeout elapses or the member stops. */
  public boolean await(Duration timeout) throws InterruptedException {
    long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
    long deadlineNanos = threads.nanos() + timeoutNanos;
    for (long left = timeoutNanos; ; left = deadlineNanos - threads.nanos()) {
      CompletableFuture<Object> next;
      lock.lockInterruptibly();
      try {
        if (readyTerm != 0) {
          return true;
        }
        if (closed || left <= 0) {
          return false;
        }
        next = changed;
      } finally {
        lock.unlock();
      }
      threads.await(next, left);
    }
  }

  /**
   * Reports the loss of leadership, and then ends the subscriptions. Never waits for a callback.
   *
   * @param cause the failure that the subscriptions report, or null; only the first call sets it
   */
  public void stop(@Nullable Exception cause) {
    lock.lock();
    try {
      if (!closed) {
        stopCause = cause;
      }
      closed = true;
      leads(0);
    } finally {
      lock.unlock();
    }
    if (thread == null) {
      endSubscriptions();
    }
  }

  private void endSubscriptions() {
    leaderListeners.end(stopCause);
    followerListeners.end(stopCause);
  }

  /** Calls {@link #stop}, and waits up to the given time for the callbacks to return. */
  public void close(long waitMillis) {
    stop(null);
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
      endSubscriptions();
      ended.complete(this);
    }
  }

  private void dispatchLoop() {
    while (awaitChange()) {
      long ready = readyTerm;
      if (announcedTerm != 0 && announcedTerm != ready) {
        long over = announcedTerm;
        announcedTerm = 0;
        for (Callback<LongConsumer> callback : followerListeners.all()) {
          callback.invoke(listener -> invoke(listener, over));
        }
        followerNotified.complete(this);
      }
      if (ready != 0) {
        if (announcedTerm == 0) {
          followerNotified = new CompletableFuture<>();
        }
        announcedTerm = ready;
        setOnLeaderTerm(ready);
        for (Callback<LeaderListener> callback : leaderListeners.all()) {
          callback.invoke(listener -> {
            // The term may have ended while the previous listener was running.
            if (listener.notifiedTerm != ready && readyTerm == ready) {
              listener.notifiedTerm = ready;
              invoke(listener.listener, ready);
            }
          });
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
