package dev.balsa.internal.threads;

import dev.balsa.log.Uninterruptibly;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A deadline measured by a member's clock.
 *
 * @param lengthNanos the duration, or {@link Long#MAX_VALUE} for no deadline
 */
public record Deadline(ApplicationThreads threads, long startNanos, long lengthNanos) {
  /** Returns a deadline that expires after the given time. A negative time is treated as zero. */
  public static Deadline after(ApplicationThreads threads, Duration time) {
    return new Deadline(threads, threads.nanos(), Math.max(0, TimeUnit.NANOSECONDS.convert(time)));
  }

  public static Deadline never(ApplicationThreads threads) {
    return new Deadline(threads, threads.nanos(), Long.MAX_VALUE);
  }

  /** Returns the remaining time, which is zero or negative once the deadline has passed. */
  public long remainingNanos() {
    return lengthNanos - (threads.nanos() - startNanos);
  }

  /** Returns this deadline or the other one, whichever expires first. */
  public Deadline earlier(Deadline other) {
    return remainingNanos() <= other.remainingNanos() ? this : other;
  }

  public boolean hasExpired() {
    return remainingNanos() <= 0;
  }

  /**
   * Waits until a future completes or this deadline passes, unless the calling thread must not
   * block. An interrupt does not end the wait, and the interrupt status is preserved.
   */
  public void awaitUninterruptibly(CompletableFuture<?> future) {
    if (!future.isDone() && !hasExpired() && !NonBlocking.isActive()) {
      Uninterruptibly.await(() -> threads.await(future, remainingNanos()));
    }
  }
}
