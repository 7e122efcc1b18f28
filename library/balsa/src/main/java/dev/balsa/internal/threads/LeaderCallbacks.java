package dev.balsa.internal.threads;

import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.Subscription;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Notifies the application when it gains or loses leadership of the cluster or of an election. For
 * an election, the fencing token takes the place of the term. Thread-safe.
 */
public final class LeaderCallbacks implements CloseScope {
  /*
   * Other threads only update the term and signal the change. A serial task invokes the callbacks
   * in order: onLeader, then onFollower for each term that the application has seen in any way, and
   * never onLeader for a term that is already over. A slow callback delays later callbacks, but
   * never the node. The next leader waits for the task, so it runs on a dedicated thread, which
   * the application cannot starve.
   */

  private static final System.Logger LOGGER = AsyncLogger.of(LeaderCallbacks.class);

  /** The pauses between the calls of an onFollower that throws. They fit into a close's wait. */
  private static final List<Duration> FOLLOWER_PAUSES =
      List.of(Duration.ofMillis(100), Duration.ofMillis(200), Duration.ofMillis(400));

  /** An onLeader callback and the last term passed to it. Confined to the task. */
  private static final class LeaderListener {
    private final LongConsumer listener;
    private long notifiedTerm;

    LeaderListener(LongConsumer listener) {
      this.listener = listener;
    }
  }

  private final ApplicationThreads threads;
  private final ReentrantLock lock = new ReentrantLock();
  private final CallbackList<LeaderListener> leaderListeners;
  private final CallbackList<LongConsumer> followerListeners;
  private final CompletableFuture<Object> ended = new CompletableFuture<>();
  private final SerialTask dispatcher;

  /** The thread that is invoking callbacks, or null. */
  private volatile @Nullable Thread thread;

  /** Completes when the latest onLeader callbacks have returned. Guarded by the lock. */
  private CompletableFuture<Object> onLeaderReturned = CompletableFuture.completedFuture(true);

  /** Completes on the next change. Guarded by the lock. */
  private CompletableFuture<Object> changed = new CompletableFuture<>();

  private volatile CompletableFuture<Object> followerNotified =
      CompletableFuture.completedFuture(true);

  /** The term in which the application is the leader, or 0. Guarded by the lock. */
  private volatile long readyTerm;

  /** The terms that the application has seen, until onFollower returns. Guarded by the lock. */
  private final Deque<Long> seenTerms = new ArrayDeque<>();

  /** Whether the last of those is the current term. Guarded by the lock. */
  private boolean isTermSeen;

  private volatile boolean hasLed;
  private volatile boolean closed;

  /** The failure that the subscriptions report, or null. */
  private volatile @Nullable Exception stopCause;

  /** The term whose onLeader callbacks are running, or 0. Guarded by the lock. */
  private volatile long onLeaderTerm;

  /** The last term whose onLeader was interrupted. Guarded by the lock. */
  private long interruptedTerm;

  /** Creates the callbacks of an application that does not lead yet. */
  public LeaderCallbacks(String threadName, ApplicationThreads threads) {
    this.threads = threads;
    this.leaderListeners = new CallbackList<>(threads);
    this.followerListeners = new CallbackList<>(threads);
    this.dispatcher =
        new SerialTask(threadName, threads, task -> threads.start(threadName, task), this::run);
  }

  /**
   * Sets the term in which the application is the leader, or 0 for none. Never waits for a
   * callback.
   */
  public void leads(long term) {
    lock.lock();
    try {
      long before = readyTerm;
      readyTerm = closed ? 0 : term;
      hasLed |= readyTerm != 0;
      if (readyTerm != before) {
        isTermSeen = false;
        dispatcher.request();
      }
      CompletableFuture<Object> awaited = changed;
      changed = new CompletableFuture<>();
      awaited.complete(this);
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

  /** Returns a future that completes when onFollower has returned for all seen terms. */
  public CompletableFuture<?> followerNotified() {
    return followerNotified;
  }

  /** Returns whether the return of a callback will show that the leader's work has stopped. */
  public boolean reportsEndOfWork() {
    return !followerListeners.isEmpty() || onLeaderTerm != 0;
  }

  @Override
  public boolean isClosing() {
    return closed;
  }

  public boolean isCallbackThread() {
    return Thread.currentThread().equals(thread);
  }

  /**
   * Returns the term in which the application is the leader, or 0. Its callbacks may still be
   * pending.
   */
  public long term() {
    return readyTerm;
  }

  /** Like {@link #term}, for a result that the application will see, so that onFollower is due. */
  public long reportTerm() {
    lock.lock();
    try {
      if (readyTerm != 0 && !isTermSeen) {
        isTermSeen = true;
        if (seenTerms.isEmpty()) {
          followerNotified = new CompletableFuture<>();
        }
        seenTerms.add(readyTerm);
      }
      return readyTerm;
    } finally {
      lock.unlock();
    }
  }

  /** Registers a callback for gaining leadership. It is also called if already the leader. */
  public Subscription onLeader(LongConsumer listener) {
    Objects.requireNonNull(listener, "listener");
    Subscription subscription = leaderListeners.add(new LeaderListener(listener));
    if (readyTerm != 0) {
      dispatcher.request();
    }
    return subscription;
  }

  /** Registers a callback for losing leadership. */
  public Subscription onFollower(LongConsumer listener) {
    return followerListeners.add(listener);
  }

  /** Waits for leadership. Returns false if the timeout elapses or the member stops. */
  public boolean await(Duration timeout) throws InterruptedException {
    Deadline deadline = Deadline.after(threads, timeout);
    for (long left = deadline.lengthNanos(); ; left = deadline.remainingNanos()) {
      CompletableFuture<Object> next;
      lock.lockInterruptibly();
      try {
        if (reportTerm() != 0) {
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
    if (hasLed && !ended.isDone()) {
      dispatcher.request();
    } else {
      endSubscriptions();
    }
  }

  private void endSubscriptions() {
    leaderListeners.end(stopCause);
    followerListeners.end(stopCause);
    ended.complete(this);
  }

  /**
   * Calls {@link #stop}, and waits a bounded time for the callbacks, unless one is the caller. If
   * onLeader is then still running, interrupts it and waits once more.
   *
   * @param startNanos the time from which the waits count, so that several can share them
   */
  public void close(long startNanos) {
    stop(null);
    if (!isCallbackThread()) {
      long waitNanos = Callback.CLOSE_WAIT.toNanos();
      new Deadline(threads, startNanos, waitNanos).awaitUninterruptibly(ended);
      if (interruptOnLeader()) {
        new Deadline(threads, startNanos, 2 * waitNanos).awaitUninterruptibly(ended);
      }
    }
  }

  /** Ends a term, and interrupts and awaits its onLeader callback, unless that is the caller. */
  public void endAndAwait(long term) {
    CompletableFuture<Object> returned;
    lock.lock();
    try {
      end(term);
      if (onLeaderTerm != term || isCallbackThread()) {
        return;
      }
      interruptOnLeader();
      returned = onLeaderReturned;
    } finally {
      lock.unlock();
    }
    Deadline.after(threads, Callback.CLOSE_WAIT).awaitUninterruptibly(returned);
  }

  /**
   * Interrupts an onLeader callback whose term is over, but only once, so that it can clean up. It
   * never interrupts onFollower, which would then return before the leader's work has stopped.
   *
   * @return whether there was such a callback
   */
  public boolean interruptOnLeader() {
    lock.lock();
    try {
      boolean isOver = onLeaderTerm != 0 && onLeaderTerm != readyTerm;
      if (isOver && interruptedTerm != onLeaderTerm) {
        interruptedTerm = onLeaderTerm;
        threads.interrupt(Objects.requireNonNull(thread));
      }
      return isOver;
    } finally {
      lock.unlock();
    }
  }

  private void setOnLeaderTerm(long term) {
    lock.lock();
    try {
      onLeaderTerm = term;
      onLeaderReturned.complete(this);
      onLeaderReturned = new CompletableFuture<>();
      Thread.interrupted(); // Clears an interrupt that was meant for onLeader.
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    boolean isLast = closed;
    thread = Thread.currentThread();
    try {
      announce();
    } finally {
      thread = null;
    }
    if (isLast) {
      endSubscriptions();
    }
  }

  private void announce() {
    while (true) {
      long over;
      long ready;
      lock.lock();
      try {
        over = seenTerms.size() > (isTermSeen ? 1 : 0) ? seenTerms.getFirst() : 0;
        ready = over == 0 ? reportTerm() : 0;
      } finally {
        lock.unlock();
      }
      if (over == 0) {
        announceStart(ready);
        return;
      }
      announceEnd(over);
    }
  }

  private void announceStart(long ready) {
    if (ready != 0) {
      setOnLeaderTerm(ready);
      for (var callback : leaderListeners.all()) {
        callback.invoke(listener -> notifyLeader(listener, ready));
      }
      setOnLeaderTerm(0);
    }
  }

  private void announceEnd(long over) {
    for (var callback : followerListeners.all()) {
      notifyFollower(callback, over);
    }
    lock.lock();
    try {
      seenTerms.removeFirst();
      if (seenTerms.isEmpty()) {
        followerNotified.complete(this);
      }
    } finally {
      lock.unlock();
    }
  }

  private void notifyFollower(Callback<? extends LongConsumer> callback, long over) {
    for (int attempt = 0; !callback.hasEnded(); attempt++) {
      try {
        callback.invoke(listener -> listener.accept(over));
        return;
      } catch (Throwable thrown) {
        log(over, thrown);
        if (attempt == FOLLOWER_PAUSES.size()) {
          return;
        }
        Deadline.after(threads, FOLLOWER_PAUSES.get(attempt))
            .awaitUninterruptibly(callback.finished);
      }
    }
  }

  private void notifyLeader(LeaderListener listener, long ready) {
    // The term may have ended while the previous listener was running.
    if (listener.notifiedTerm != ready && readyTerm == ready) {
      listener.notifiedTerm = ready;
      invoke(listener.listener, ready);
    }
  }

  private void invoke(LongConsumer listener, long term) {
    try {
      listener.accept(term);
    } catch (Throwable thrown) {
      threads.onThrown(thrown);
      log(term, thrown);
    }
  }

  private void log(long term, Throwable thrown) {
    LOGGER.log(
        isCausedByClose(thrown) ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
        "a leadership callback threw an exception for the term or token " + term,
        thrown);
  }
}
