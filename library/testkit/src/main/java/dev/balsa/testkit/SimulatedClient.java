package dev.balsa.testkit;

import dev.balsa.exception.RejectedException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.internal.threads.ApplicationThreads;
import java.util.concurrent.TimeUnit;

/** The process of a simulated client. */
final class SimulatedClient implements SimulatedProcess {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final ThreadScheduler scheduler;
  private final String name;
  private final long clockOffsetNanos;
  private final SimulatedThreads threads;
  private boolean isAlive = true;
  private boolean isPaused;
  private boolean isIsolated;

  /** Whether all messages take the same time, so that no call overtakes another. */
  boolean hasSteadyNetwork;

  SimulatedClient(ThreadScheduler scheduler, String name, long clockOffsetNanos) {
    this.scheduler = scheduler;
    this.name = name;
    this.clockOffsetNanos = clockOffsetNanos;
    this.threads = new SimulatedThreads(scheduler, this);
  }

  ApplicationThreads threads() {
    return threads;
  }

  void kill() {
    isAlive = false;
    scheduler.ended(this);
  }

  void setPaused(boolean paused) {
    isPaused = paused;
  }

  void setIsolated(boolean isolated) {
    isIsolated = isolated;
  }

  boolean isIsolated() {
    return isIsolated;
  }

  /** Runs a task in this process after a delay, and not while it is paused. */
  void later(long nanos, Runnable task) {
    scheduler.later(
        nanos,
        () -> {
          if (isAlive && isPaused) {
            later(POLL_NANOS, task);
          } else if (isAlive) {
            task.run();
          }
        });
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public boolean isAlive() {
    return isAlive;
  }

  @Override
  public long clockNanos() {
    return scheduler.nowNanos() + clockOffsetNanos;
  }

  @Override
  public long pausedUntilNanos() {
    return isAlive && isPaused ? scheduler.nowNanos() + POLL_NANOS : 0;
  }

  @Override
  public void checkRuns(boolean isOwn) {
    if (!isOwn && !isAlive) {
      throw new RejectedException(RejectedException.Reason.CLOSED, name + " was killed");
    }
    if (!isOwn && isPaused) {
      throw new IllegalStateException(
          name + " is paused, so the call would never return; resume it first");
    }
  }

  @Override
  public void checkAlive(boolean isOwn) {
    if (!isAlive) {
      if (isOwn) {
        throw new ThreadScheduler.Ended();
      }
      throw new UnknownOutcomeException(name + " was killed during the call");
    }
  }
}
