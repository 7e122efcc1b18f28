package dev.balsa.member;

import dev.balsa.log.AsyncLogger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells a program when it leads, the cluster or an election, and when no more. In an election the
 * token is the term. Safe for use by many threads.
 */
public final class LeaderCallbacks {
  /*
   * Other threads only change the term below and ring. One thread calls the program, in
   * order: for each term first onLeader, then onFollower, and never onLeader for a term that is
   * over already. A callback that takes long delays the next ones, never the node.
   */

  private static final System.Logger LOGGER = AsyncLogger.of(LeaderCallbacks.class);

  /**
   * A callback that waits for the program to lead, and the last term it got, which only the
   * callback thread uses.
   */
  private static final class LeaderListener {
    private final LongConsumer listener;
    private long toldTerm;

    LeaderListener(LongConsumer listener) {
      this.listener = listener;
    }
  }

  private final String threadName;
  private final ProgramThreads threads;
  private final ReentrantLock lock = new ReentrantLock();
  private final List<LeaderListener> leaderListeners = new ArrayList<>();
  private final List<LongConsumer> followerListeners = new ArrayList<>();
  private final CompletableFuture<Object> ended = new CompletableFuture<>();
  private volatile @Nullable Thread thread;

  /** Ends with the next change. Guarded by the lock. */
  private CompletableFuture<Object> changed = new CompletableFuture<>();

  private volatile CompletableFuture<Object> followerTold = CompletableFuture.completedFuture(true);

  /** The term in which the program leads, or 0. Guarded by the lock. */
  private volatile long readyTerm;

  /** The term the program was told it leads, or 0. Used by the callback thread only. */
  private long announcedTerm;

  private boolean news;
  private boolean closed;
  private boolean isInOnFollower;

  public LeaderCallbacks(String threadName, ProgramThreads threads) {
    this.threadName = threadName;
    this.threads = threads;
  }

  public void start() {
    thread = threads.start(threadName, this::run);
  }

  /** The program leads in a term from now on, or in none if it is 0. Never waits for a callback. */
  public void leads(long term) {
    lock.lock();
    try {
      readyTerm = closed ? 0 : term;
      look();
    } finally {
      lock.unlock();
    }
  }

  /** Waits until onFollower has returned for the last term that the program was told of. */
  public void awaitTold() throws InterruptedException {
    threads.await(followerTold, Long.MAX_VALUE);
  }

  /** Returns whether {@link #awaitTold} would return immediately. */
  public boolean isTold() {
    return followerTold.isDone();
  }

  public boolean hasFollowerListener() {
    return !copy(followerListeners).isEmpty();
  }

  public boolean isCallbackThread() {
    return Thread.currentThread().equals(thread);
  }

  private void look() {
    news = true;
    CompletableFuture<Object> before = changed;
    changed = new CompletableFuture<>();
    before.complete(this);
  }

  /** The term the program leads and was told of, or will be at once; 0 if it does not lead. */
  public long term() {
    return readyTerm;
  }

  /** Calls back when the program has begun to lead; also soon if it leads already. */
  public void onLeader(LongConsumer listener) {
    lock.lock();
    try {
      leaderListeners.add(new LeaderListener(listener));
      look();
    } finally {
      lock.unlock();
    }
  }

  /** Calls back when the program leads no more. */
  public void onFollower(LongConsumer listener) {
    lock.lock();
    try {
      followerListeners.add(listener);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits until the program leads; answers with the term, or with nothing if the time is over or
   * the member stops.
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

  /**
   * Gives leadership up as far as the program is concerned, and waits until it was told, or for a
   * limited time.
   */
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
        interruptOnLeader(callbacks);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      interruptOnLeader(callbacks);
    }
  }

  /** An interrupted onFollower would return before the leader's work has stopped. */
  private void interruptOnLeader(Thread callbacks) {
    lock.lock();
    try {
      if (!isInOnFollower) {
        callbacks.interrupt();
      }
    } finally {
      lock.unlock();
    }
  }

  private void setInOnFollower(boolean value) {
    lock.lock();
    try {
      isInOnFollower = value;
      Thread.interrupted(); // Clears an interrupt that was meant for onLeader.
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    try {
      tellAll();
    } finally {
      ended.complete(this);
    }
  }

  private void tellAll() {
    while (awaitNews()) {
      long ready = readyTerm;
      if (announcedTerm != 0 && announcedTerm != ready) {
        long over = announcedTerm;
        announcedTerm = 0;
        setInOnFollower(true);
        copy(followerListeners).forEach(listener -> tell(listener, over));
        setInOnFollower(false);
        followerTold.complete(this);
      }
      if (ready != 0) {
        if (announcedTerm == 0) {
          followerTold = new CompletableFuture<>();
        }
        announcedTerm = ready;
        for (LeaderListener listener : copy(leaderListeners)) {
          // The one before it may have taken longer than the term.
          if (listener.toldTerm != ready && readyTerm == ready) {
            listener.toldTerm = ready;
            tell(listener.listener, ready);
          }
        }
      }
    }
  }

  /** Waits until something changed since the last look; false if that cannot be any more. */
  private boolean awaitNews() {
    while (true) {
      CompletableFuture<Object> next;
      lock.lock();
      try {
        if (news) {
          news = false;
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
        // Only close() interrupts, and it has changed something.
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

  private static void tell(LongConsumer listener, long term) {
    try {
      listener.accept(term);
    } catch (Throwable thrown) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "a leadership callback threw an exception in term " + term + "; the member goes on",
          thrown);
    }
  }
}
