package dev.balsa.internal.partitions;

import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.Deadline;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Failures in a row, each of which is followed by twice the pause of the one before.
 *
 * @param pause the pause after the last failure
 */
record FailureStreak(int count, int pauseSeconds, Deadline pause) {
  private static final int PAUSE_SECONDS_MAX = 60;

  /** Returns the streak after a failure now, which continues the last one unless that is over. */
  static FailureStreak after(
      @Nullable FailureStreak last, int firstPauseSeconds, ApplicationThreads threads) {
    int count = 1;
    int seconds = firstPauseSeconds;
    if (last != null && !last.isOver()) {
      count = last.count + 1;
      seconds = Math.min(2 * last.pauseSeconds, PAUSE_SECONDS_MAX);
    }
    return new FailureStreak(count, seconds, Deadline.after(threads, Duration.ofSeconds(seconds)));
  }

  /** Returns whether as much time as the longest pause has passed since the last pause. */
  boolean isOver() {
    return pause.remainingNanos() < -Duration.ofSeconds(PAUSE_SECONDS_MAX).toNanos();
  }

  /** Returns whether the attempt after the last pause has not yet lasted as long as that pause. */
  boolean isRecent() {
    return pause.remainingNanos() > -pause.lengthNanos();
  }
}
