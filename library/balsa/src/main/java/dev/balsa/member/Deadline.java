package dev.balsa.member;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The end of a wait, by the clock of a member.
 *
 * @param lengthNanos {@link Long#MAX_VALUE} for a wait without an end
 */
public record Deadline(ProgramThreads threads, long beganNanos, long lengthNanos) {
  /** So long from now; a negative time counts as zero. */
  public static Deadline after(ProgramThreads threads, Duration time) {
    return new Deadline(threads, threads.nanos(), Math.max(0, TimeUnit.NANOSECONDS.convert(time)));
  }

  public static Deadline never(ProgramThreads threads) {
    return new Deadline(threads, threads.nanos(), Long.MAX_VALUE);
  }

  /** Zero or less once the time is over. */
  public long leftNanos() {
    return lengthNanos - (threads.nanos() - beganNanos);
  }

  public boolean isOver() {
    return leftNanos() <= 0;
  }
}
