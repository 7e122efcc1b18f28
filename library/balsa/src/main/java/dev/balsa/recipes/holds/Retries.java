package dev.balsa.recipes.holds;

import dev.balsa.member.ApplicationThreads;
import dev.balsa.member.Deadline;
import dev.balsa.node.RequestException;
import dev.balsa.node.RequestException.NotDone;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Retries requests while the cluster is unavailable. */
public final class Retries {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private Retries() {}

  /**
   * Runs requests at least once, and retries until they succeed.
   *
   * @throws RequestException under the conditions of {@link #pauseOrThrow}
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
   * @throws RequestException the given failure, if it is permanent or the deadline has passed
   */
  public static void pauseOrThrow(RequestException failure, Deadline deadline)
      throws InterruptedException {
    throwIfInterrupted();
    if (deadline.hasExpired() || isPermanent(failure)) {
      throw failure;
    }
    deadline
        .threads()
        .await(new CompletableFuture<>(), Math.min(PAUSE_NANOS, deadline.remainingNanos()));
  }

  /** Throws if the interrupt status is set, as it is after an interrupted request. */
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
   * Retries requests on a dedicated thread until they succeed, are no longer needed, or the member
   * stops.
   */
  static void inBackground(
      ApplicationThreads threads, BooleanSupplier isNeeded, Runnable requests) {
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
            // The lease of a stopped member expires, which deletes its keys.
          }
        });
  }
}
