package dev.balsa.internal.partitions;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.WARNING;

import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.Callback;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.PartitionGroup;
import dev.balsa.recipes.PartitionTask;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's task for each hold of a membership, and repeats it after a failure. A hold
 * that is revoked ends when its task has returned. Thread-safe.
 */
final class PartitionTasks {
  /*
   * A lost hold is replaced at once, so a partition can have two runs: the revoked one whose task
   * is still stopping, and the kept one, which starts after that.
   */

  private static final System.Logger LOGGER = AsyncLogger.of(PartitionGroup.class);
  private static final int FIRST_PAUSE_SECONDS = 1;

  /** How long an interrupted task may continue without a warning. */
  private static final Duration STOP_WARNING_DELAY = Duration.ofSeconds(5);

  /** The holds by partition, until they have ended. */
  final Map<Integer, PartitionHold> holds = new ConcurrentSkipListMap<>();

  /** By partition, so that a task that closes its hold and throws still pauses. */
  final Map<Integer, FailureStreak> streaks = new ConcurrentHashMap<>();

  private final RecipeContext context;
  private final ApplicationThreads threads;
  private final Callback<PartitionTask> callback;
  private final Runnable onChange;

  /** The runs that have not been revoked, oldest first. Guarded by this. */
  private final Map<Integer, Run> kept = new LinkedHashMap<>();

  /** The runs that have a thread. Changed with the monitor held. */
  private final Map<Integer, Run> running = new ConcurrentHashMap<>();

  private volatile boolean isClosed;

  /**
   * Creates the tasks.
   *
   * @param onChange runs after a hold has ended or a task has failed; must not block
   */
  PartitionTasks(RecipeContext context, Callback<PartitionTask> callback, Runnable onChange) {
    this.context = context;
    this.threads = context.threads();
    this.callback = callback;
    this.onChange = onChange;
  }

  void assign(PartitionHold hold) {
    holds.put(hold.partition, hold);
    Run run = new Run(hold);
    synchronized (this) {
      kept.put(hold.partition, run);
      run.startIfFree();
    }
    var _ = hold.gone.thenAccept(run::onGone);
  }

  /** Returns the number of holds that have not been revoked. */
  synchronized int keptCount() {
    return kept.size();
  }

  /** Revokes the newest holds, whose work has had the least time to start, down to a number. */
  void keepAtMost(int count) {
    List<Run> surplus;
    synchronized (this) {
      surplus = kept.values().stream().skip(count).toList();
    }
    surplus.forEach(run -> run.revoke(/* excuses= */ true));
  }

  /** Revokes all holds, and starts no further call. Never blocks. */
  void close() {
    isClosed = true;
    keepAtMost(0);
  }

  /** Returns whether all holds have ended and all tasks have returned. */
  boolean areAllEnded() {
    return holds.isEmpty() && running.isEmpty();
  }

  /** Returns the hold whose task the calling thread is in, or null. */
  @Nullable PartitionHold holdOfCaller() {
    Stream<Run> callers = running.values().stream().filter(Run::isCaller);
    return callers.findAny().map(run -> run.hold).orElse(null);
  }

  /** Returns whether there are tasks, and each has a streak of failures that passes a test. */
  synchronized boolean areAllFailing(Predicate<FailureStreak> test) {
    List<Run> started = kept.values().stream().filter(run -> !run.isWaiting()).toList();
    return !started.isEmpty()
        && started.stream()
            .map(run -> streaks.get(run.partition))
            .allMatch(streak -> streak != null && test.test(streak));
  }

  /** The calls of the task with one hold, and the pauses between them. */
  private final class Run {
    private final PartitionHold hold;
    private final int partition;
    private final CompletableFuture<Boolean> revoked = new CompletableFuture<>();
    private volatile @Nullable Thread thread;

    /** Whether the task is ending because it was told to, so that an exception is no failure. */
    private volatile boolean isExcused;

    Run(PartitionHold hold) {
      this.hold = hold;
      this.partition = hold.partition;
    }

    boolean isCaller() {
      return Thread.currentThread().equals(thread);
    }

    /** Returns whether the task of an earlier hold is still stopping. */
    boolean isWaiting() {
      return !equals(running.getOrDefault(partition, this));
    }

    void startIfFree() {
      if (running.putIfAbsent(partition, this) == null) {
        threads.virtualThreads().execute(this::work);
      }
    }

    void onGone(boolean isLost) {
      // A task that throws in a try-with-resources statement closes its own hold first.
      revoke(isLost || !isCaller());
      holds.remove(partition, hold);
      onChange.run();
    }

    void revoke(boolean excuses) {
      synchronized (PartitionTasks.this) {
        if (!kept.remove(partition, this)) {
          return;
        }
        if (equals(running.get(partition))) {
          isExcused = excuses;
          revoked.complete(true);
          Thread started = thread;
          if (started != null) {
            threads.interrupt(started);
          }
          threads.schedule(STOP_WARNING_DELAY, this::warnIfRunning);
          return;
        }
      }
      end();
    }

    private void warnIfRunning() {
      if (equals(running.get(partition))) {
        LOGGER.log(WARNING, this + " has not stopped. Make it end when it is interrupted");
      }
    }

    private void end() {
      // The membership deletes the key, or keeps it for the next hold.
      var _ = hold.closeBy(() -> true);
      holds.remove(partition, hold);
      onChange.run();
    }

    private void work() {
      thread = Thread.currentThread();
      try {
        callback.invoke(this::callUntilDone);
      } finally {
        finish();
      }
    }

    private void finish() {
      synchronized (PartitionTasks.this) {
        running.remove(partition);
        Run next = kept.get(partition);
        if (equals(next)) {
          return;
        } else if (next != null) {
          next.startIfFree();
        }
      }
      end();
    }

    private void callUntilDone(PartitionTask task) {
      while (awaitTurn()) {
        try {
          task.run(partition, context.report(hold));
          if (!isExcused) {
            streaks.remove(partition);
          }
          return;
        } catch (Throwable thrown) {
          onThrown(thrown);
        }
      }
    }

    /** Waits for the end of the partition's pause, and returns whether the task may be called. */
    private boolean awaitTurn() {
      FailureStreak streak = streaks.get(partition);
      if (streak != null) {
        streak.pause().awaitUninterruptibly(revoked);
      }
      // An interrupt that a call has left must not reach the next one. Balsa's own is not lost
      // here, because it follows the revocation.
      Thread.interrupted();
      return hold.isOpen() && !isClosed && !revoked.isDone();
    }

    private void onThrown(Throwable thrown) {
      threads.onThrown(thrown);
      var _ = hold.isOpen(); // Notices an expired lease, which excuses this task.
      if (isExcused) {
        LOGGER.log(DEBUG, this + " has stopped with an exception", thrown);
        return;
      }
      var streak = FailureStreak.after(streaks.get(partition), FIRST_PAUSE_SECONDS, threads);
      streaks.put(partition, streak);
      if (!context.state().isCausedByClose(thrown) && !threads.isEndOfProcess(thrown)) {
        LOGGER.log(WARNING, this + " failed; retrying in " + streak.pauseSeconds() + " s", thrown);
      }
      onChange.run();
    }

    @Override
    public String toString() {
      return "the task for " + hold.key().utf8();
    }
  }
}
