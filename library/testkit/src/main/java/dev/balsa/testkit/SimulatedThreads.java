package dev.balsa.testkit;

import dev.balsa.internal.threads.ApplicationFuture;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.NonBlocking;
import dev.balsa.log.Uninterruptibly;
import dev.balsa.node.sessions.SessionTicker;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The application threads of one simulated process, which run in simulated time. */
final class SimulatedThreads implements ApplicationThreads {
  /** The wall-clock time at which every simulation starts. */
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  /** A process that reads the same time more often than this is waiting for it to change. */
  private static final int CLOCK_READS_MAX = 10_000_000;

  private final ThreadScheduler scheduler;
  private final SimulatedProcess member;

  /** The wall clock is right when the process starts, and then drifts with its monotonic clock. */
  private final long wallOffsetNanos;

  private long lastReadNanos;
  private int clockReads;

  SimulatedThreads(ThreadScheduler scheduler, SimulatedProcess member) {
    this.scheduler = scheduler;
    this.member = member;
    this.wallOffsetNanos = scheduler.nowNanos() - member.clockNanos();
  }

  long worldNanos() {
    return scheduler.nowNanos();
  }

  @Override
  public long nanos() {
    scheduler
        .supervision()
        .checkCaller(member); // a request reads the clock before it touches the simulation
    return member.clockNanos();
  }

  @Override
  public long wallMillis() {
    long nowNanos = nanos();
    clockReads = nowNanos == lastReadNanos ? clockReads + 1 : 0;
    lastReadNanos = nowNanos;
    if (clockReads > CLOCK_READS_MAX) {
      scheduler.fail(
          new AssertionError(
              member.name()
                  + " reads the clock in a loop, where no simulated time passes; call balsa.sleep in it"));
      scheduler.ending().throwFailure();
      throw new ThreadScheduler.Ended();
    }
    return START.plusNanos(nowNanos + wallOffsetNanos).toEpochMilli();
  }

  @Override
  public void onThrown(Throwable failure) {
    scheduler.supervision().onThrown(member, failure);
  }

  @Override
  public boolean isEndOfProcess(Throwable thrown) {
    return thrown instanceof ThreadScheduler.Ended;
  }

  @Override
  public void onHoldReported() {
    scheduler.supervision().onHoldReported();
  }

  @Override
  public long randomId() {
    return scheduler.randomId();
  }

  @Override
  public boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException {
    NonBlocking.check();
    member.checkRuns(ThreadOwner.exists());
    return scheduler.await(member, future, nanos);
  }

  @Override
  public Executor callbacks() {
    return task -> start("balsa-response", task);
  }

  @Override
  public void interrupt(Thread thread) {
    scheduler.interrupt(thread);
  }

  @Override
  public boolean hasEnded(Thread thread) {
    return scheduler.hasEnded(thread);
  }

  @Override
  public Thread start(String name, Runnable task) {
    return scheduler.start(member, name, task);
  }

  @Override
  public <T extends @Nullable Object> ApplicationFuture<T> future() {
    return new SimulatedFuture<>();
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    // A thread that waits is paused and killed with its process.
    start(
        "balsa-timer",
        () -> {
          Uninterruptibly.await(() -> await(new CompletableFuture<>(), delay.toNanos()));
          task.run();
        });
  }

  @Override
  public SessionTicker ticker(String name, int pauseMillis) {
    return new SessionTicker() {
      private boolean isStarted;
      private boolean isStopped;

      @Override
      public void start(Runnable tick) {
        if (!isStarted) {
          isStarted = true;
          again(tick);
        }
      }

      private void again(Runnable tick) {
        scheduler.later(
            TimeUnit.MILLISECONDS.toNanos(pauseMillis),
            () -> {
              if (!isStopped && member.isAlive()) {
                if (member.pausedUntilNanos() <= worldNanos()) {
                  tick.run();
                }
                again(tick);
              }
            });
      }

      @Override
      public void stop() {
        isStopped = true;
      }
    };
  }

  /** A future whose blocking methods advance simulated time. */
  private final class SimulatedFuture<T extends @Nullable Object> extends ApplicationFuture<T> {
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
      isObserved = true;
      return new SimulatedFuture<>();
    }

    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
      return isShared
          ? super.orTimeout(timeout, unit)
          : unlessDone(unit.toNanos(timeout), () -> completeExceptionally(new TimeoutException()));
    }

    @Override
    public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
      return isShared
          ? super.completeOnTimeout(value, timeout, unit)
          : unlessDone(unit.toNanos(timeout), () -> complete(value));
    }

    /** Runs the action on a thread of the process, because dependent stages may block. */
    private CompletableFuture<T> unlessDone(long nanos, Runnable action) {
      scheduler.later(
          Math.clamp(nanos, 0, Long.MAX_VALUE / 2),
          () -> {
            if (!isDone() && member.isAlive()) {
              start("balsa-timeout", action);
            }
          });
      return this;
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
      NonBlocking.check();
      scheduler.await(member, this, Long.MAX_VALUE);
      return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException {
      NonBlocking.check();
      isObserved = true;
      if (!scheduler.await(member, this, unit.toNanos(timeout))) {
        throw new TimeoutException();
      }
      return super.get();
    }

    @Override
    public T join() {
      NonBlocking.check();
      Uninterruptibly.await(() -> scheduler.await(member, this, Long.MAX_VALUE));
      return super.join();
    }
  }
}
