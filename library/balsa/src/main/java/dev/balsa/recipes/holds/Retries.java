package dev.balsa.recipes.holds;

import dev.balsa.member.Deadline;
import dev.balsa.member.ProgramThreads;
import dev.balsa.node.RequestException;
import dev.balsa.node.RequestException.NotDone;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Repeats requests while the cluster does not answer. */
public final class Retries {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private Retries() {}

  /**
   * Runs requests at least once, and again until they are answered.
   *
   * @throws RequestException as {@link #pauseOrThrow}
   */
  public static <T> T until(Deadline deadline, Supplier<T> requests) throws InterruptedException {
    throwIfInterrupted();
    while (true) {
      try {
        return requests.get();
      } catch (RequestException failure) {
        pauseOrThrow(failure, deadline);
      }
    }
  }

  /**
   * Pauses before the next attempt.
   *
   * @throws RequestException the failure itself, if the time is over or no attempt can succeed
   */
  public static void pauseOrThrow(RequestException failure, Deadline deadline)
      throws InterruptedException {
    throwIfInterrupted();
    if (deadline.isOver() || isPermanent(failure)) {
      throw failure;
    }
    deadline
        .threads()
        .await(new CompletableFuture<>(), Math.min(PAUSE_NANOS, deadline.leftNanos()));
  }

  /** A request that was interrupted ends as unknown and leaves the thread's flag set. */
  public static void throwIfInterrupted() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  private static boolean isPermanent(RequestException failure) {
    return failure instanceof NotDone notDone
        && switch (notDone.reason()) {
          case STOPPED, REFUSED, TOO_LARGE, NOT_LEADER, OLDER_MEMBER -> true;
          case NO_LEADER, LOST, OVERLOADED, NO_SPACE, SESSION_EXPIRED -> false;
        };
  }

  /**
   * Runs requests on a thread of their own until they are answered, they are needed no more, or the
   * member stops.
   */
  static void inBackground(ProgramThreads threads, BooleanSupplier isNeeded, Runnable requests) {
    threads
        .callbacks()
        .execute(() -> {
          try {
            until(
                Deadline.never(threads),
                () -> {
                  if (isNeeded.getAsBoolean()) {
                    requests.run();
                  }
                  return true;
                });
          } catch (InterruptedException | RequestException stopped) {
            // The lease of a stopped member expires, and takes its keys along.
          }
        });
  }
}
