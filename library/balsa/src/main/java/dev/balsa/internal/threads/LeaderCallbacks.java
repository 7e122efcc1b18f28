package dev.balsa.internal.threads;

import dev.balsa.core.Check;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.Subscription;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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

  /** One period of leadership, until its last callback has returned. Guarded by its owner. */
  private static final class Term {
    final long token;
    final CompletableFuture<Boolean> onFollowerReturned = new CompletableFuture<>();

    /** Incomplete while onLeader callbacks run. One that is registered late has its own run. */
    CompletableFuture<Boolean> onLeaderReturned = CompletableFuture.completedFuture(true);

    /** The onLeader callbacks that have been called. Confined to the task. */
    final Set<Callback<?>> notified = new HashSet<>();

    boolean wasInterrupted;

    Term(long token) {
      this.token = token;
    }
  }

  private final ApplicationThreads threads;
  private final CallbackList<LongConsumer> leaderListeners;
  private final CallbackList<LongConsumer> followerListeners;
  private final CompletableFuture<Object> ended = new CompletableFuture<>();
  private final SerialTask dispatcher;

  /** The thread that is invoking callbacks, or null. */
  private volatile @Nullable Thread thread;

  /** Completes on the next change. Guarded by this. */
  private CompletableFuture<Object> changed = new CompletableFuture<>();

  /** The term in which the application is the leader, or null. Written with the monitor held. */
  private volatile @Nullable Term current;

  /**
   * The terms that the application has seen, until onFollower returns. Callbacks run only for the
   * first, and only the last can be current. Guarded by this.
   */
  private final Deque<Term> seenTerms = new ArrayDeque<>();

  /** Whether a callback was ever registered. Until then, no change needs a thread. */
  private volatile boolean hasCallbacks;

  private volatile boolean hasLed;
  private volatile boolean closed;

  /** The failure that the subscriptions report, or null. */
  private volatile @Nullable Exception stopCause;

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
  public synchronized void leads(long term) {
    long next = closed ? 0 : term;
    if (next != term()) {
      current = next == 0 ? null : new Term(next);
      hasLed = true;
      if (hasCallbacks) {
        dispatcher.request();
      } else {
        seenTerms.forEach(over -> over.onFollowerReturned.complete(true));
        seenTerms.clear();
        reportTerm();
      }
    }
    CompletableFuture<Object> awaited = changed;
    changed = new CompletableFuture<>();
    awaited.complete(this);
  }

  /** Ends a term, unless it is already over. Never waits for a callback. */
  public synchronized void end(long term) {
    if (term() == term) {
      leads(0);
    }
  }

  /** Returns a future that completes when onFollower has returned for the terms seen so far. */
  public synchronized CompletableFuture<?> followerNotified() {
    Term last = seenTerms.peekLast();
    return last == null ? CompletableFuture.completedFuture(true) : last.onFollowerReturned;
  }

  /** Returns whether the return of a callback will show that the leader's work has stopped. */
  public boolean reportsEndOfWork() {
    return !followerListeners.isEmpty() || inOnLeader() != null;
  }

  /** Returns the term whose onLeader callbacks are running, or null. */
  private synchronized @Nullable Term inOnLeader() {
    Term first = seenTerms.peekFirst();
    return first == null || first.onLeaderReturned.isDone() ? null : first;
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
    Term term = current;
    return term == null ? 0 : term.token;
  }

  /** Like {@link #term}, for a result that the application will see, so that onFollower is due. */
  public synchronized long reportTerm() {
    Term term = current;
    if (term != null && !term.equals(seenTerms.peekLast())) {
      seenTerms.add(term);
    }
    return term();
  }

  /** Registers a callback for gaining leadership. It is also called if already the leader. */
  public Subscription onLeader(LongConsumer listener) {
    Subscription subscription = add(leaderListeners, listener);
    if (current != null) {
      dispatcher.request();
    }
    return subscription;
  }

  /** Registers a callback for losing leadership. */
  public Subscription onFollower(LongConsumer listener) {
    return add(followerListeners, listener);
  }

  private Subscription add(CallbackList<LongConsumer> callbacks, LongConsumer listener) {
    synchronized (this) {
      hasCallbacks = true;
    }
    return callbacks.add(listener);
  }

  /** Waits for leadership. Returns false if the timeout elapses or the member stops. */
  public boolean await(Duration timeout) throws InterruptedException {
    Deadline deadline = Deadline.after(threads, timeout);
    for (long left = deadline.lengthNanos(); ; left = deadline.remainingNanos()) {
      CompletableFuture<Object> next;
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      synchronized (this) {
        if (reportTerm() != 0) {
          return true;
        }
        if (closed || left <= 0) {
          return false;
        }
        next = changed;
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
    synchronized (this) {
      if (!closed) {
        stopCause = cause;
      }
      closed = true;
      leads(0);
    }
    if (hasLed && hasCallbacks && !ended.isDone()) {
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
    CompletableFuture<Boolean> returned;
    synchronized (this) {
      end(term);
      Term running = inOnLeader();
      if (running == null || running.token != term || isCallbackThread()) {
        return;
      }
      interruptOnLeader();
      returned = running.onLeaderReturned;
    }
    Deadline.after(threads, Callback.CLOSE_WAIT).awaitUninterruptibly(returned);
  }

  /**
   * Interrupts an onLeader callback whose term is over, but only once, so that it can clean up. It
   * never interrupts onFollower, which would then return before the leader's work has stopped.
   *
   * @return whether there was such a callback
   */
  public synchronized boolean interruptOnLeader() {
    Term running = inOnLeader();
    if (running == null || running.equals(current)) {
      return false;
    }
    if (!running.wasInterrupted) {
      running.wasInterrupted = true;
      threads.interrupt(Objects.requireNonNull(thread));
    }
    return true;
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
    for (Term term = nextToAnnounce(); term != null; term = nextToAnnounce()) {
      if (term.equals(current)) {
        announceStart(term);
        return;
      }
      announceEnd(term);
    }
  }

  /** Returns the oldest seen term. The current one becomes seen only when no other is left. */
  private synchronized @Nullable Term nextToAnnounce() {
    if (seenTerms.isEmpty()) {
      reportTerm();
    }
    return seenTerms.peekFirst();
  }

  private void announceStart(Term term) {
    synchronized (this) {
      Thread.interrupted(); // Clears an interrupt that onFollower has left.
      term.onLeaderReturned = new CompletableFuture<>();
    }
    term.notified.removeIf(Callback::hasEnded);
    for (var callback : leaderListeners.all()) {
      // The term may have ended while the previous listener was running.
      if (term.equals(current) && term.notified.add(callback)) {
        callback.invoke(listener -> invoke(listener, term.token));
      }
    }
    synchronized (this) {
      term.onLeaderReturned.complete(true);
      Thread.interrupted(); // Clears an interrupt that was meant for onLeader.
    }
  }

  private void announceEnd(Term term) {
    for (var callback : followerListeners.all()) {
      notifyFollower(callback, term.token);
    }
    synchronized (this) {
      Check.that(term.equals(seenTerms.pollFirst()), "terms must end in their order");
      term.onFollowerReturned.complete(true);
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
