package dev.balsa.internal.locks;

import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.kv.requests.KvError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Retries requests while the cluster is unavailable. */
public final class Retries {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long OPERATOR_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private Retries() {}

  /**
   * Runs requests at least once, and retries until they succeed.
   *
   * @throws RequestFailedException under the conditions of {@link #pauseOrThrow}
   */
  public static <T> T until(Deadline deadline, Supplier<T> requests) throws InterruptedException {
    throwIfInterrupted();
    while (true) {
      try {
        return requests.get();
      } catch (RequestFailedException failure) {
        pauseOrThrow(failure, deadline);
      }
    }
  }

  /**
   * Pauses before the next attempt.
   *
   * @throws RequestFailedException the given failure, if it is permanent or the deadline has passed
   */
  public static void pauseOrThrow(RequestFailedException failure, Deadline deadline)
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

  /** Returns whether repeating a request is pointless until something else has changed. */
  static boolean isPermanent(RuntimeException failure) {
    if (!(failure instanceof RejectedException rejected)) {
      return !(failure instanceof RequestFailedException);
    }
    return Failures.storeError(rejected) != null
        || switch (rejected.reason()) {
          case UNAVAILABLE, OVERLOADED, CONFLICT, NO_SPACE -> false;
          default -> true;
        };
  }

  /** Returns whether the store is full or a login has failed, which lasting work waits out. */
  static boolean needsOperator(RuntimeException failure) {
    return failure instanceof RejectedException rejected
        && (rejected.reason() == RejectedException.Reason.NO_SPACE
            || Failures.storeError(rejected) == KvError.AUTH_FAILED);
  }

  /**
   * Retries requests on a dedicated thread until they succeed, are no longer needed, or the
   * instance stops. No caller could report a lack of permission or space, so they wait for an
   * operator to correct it.
   */
  static void inBackground(
      ApplicationThreads threads, BooleanSupplier isNeeded, Runnable requests) {
    threads
        .callbacks()
        .execute(() -> {
          try {
            while (isNeeded.getAsBoolean() && !attempt(threads, requests)) {
              throwIfInterrupted();
            }
          } catch (InterruptedException | RequestFailedException stopped) {
            // The lease of a stopped instance expires, which deletes its keys.
          }
        });
  }

  /** Returns false after a pause if the requests should be repeated. */
  private static boolean attempt(ApplicationThreads threads, Runnable requests)
      throws InterruptedException {
    try {
      requests.run();
      return true;
    } catch (RequestFailedException failure) {
      if (failure instanceof RejectedException rejected
          && (rejected.reason() == RejectedException.Reason.PERMISSION_DENIED
              || rejected.reason() == RejectedException.Reason.NO_SPACE)) {
        threads.await(new CompletableFuture<>(), OPERATOR_PAUSE_NANOS);
      } else {
        pauseOrThrow(failure, Deadline.never(threads));
      }
      return false;
    }
  }
}
