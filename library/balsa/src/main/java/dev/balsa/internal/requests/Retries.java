package dev.balsa.internal.requests;

import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.threads.CloseScope;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.kv.requests.KvError;
import dev.balsa.log.AsyncLogger;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Retries requests while the cluster is unavailable. */
public final class Retries {
  private static final System.Logger LOGGER = AsyncLogger.of(Retries.class);
  public static final Duration PAUSE = Duration.ofMillis(100);
  public static final Duration OPERATOR_PAUSE = Duration.ofSeconds(1);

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
        .await(new CompletableFuture<>(), Math.min(PAUSE.toNanos(), deadline.remainingNanos()));
  }

  /** Throws if the interrupt status is set, as it is after an interrupted request. */
  public static void throwIfInterrupted() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** Returns whether repeating a request is pointless until something else has changed. */
  public static boolean isPermanent(RuntimeException failure) {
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
  public static boolean needsOperator(RuntimeException failure) {
    return failure instanceof RejectedException rejected
        && (rejected.reason() == RejectedException.Reason.NO_SPACE
            || Failures.storeError(rejected) == KvError.AUTH_FAILED);
  }

  /**
   * Repeats an attempt on a worker until it returns, is no longer needed, or the instance stops. No
   * caller could report a lasting failure, such as a lack of permission or space, so that is logged
   * once, and the attempts continue until an operator corrects it.
   */
  public static void inBackground(Requests requests, BooleanSupplier isNeeded, Runnable attempt) {
    repeat(requests, isNeeded, attempt, false);
  }

  private static void repeat(
      Requests requests, BooleanSupplier isNeeded, Runnable attempt, boolean hasWarned) {
    Runnable task =
        () -> {
          try {
            if (isNeeded.getAsBoolean()) {
              attempt.run();
            }
          } catch (RuntimeException failure) {
            if (CloseScope.isRejection(failure)) {
              return; // The lease of a stopped instance expires, which deletes its keys.
            }
            boolean isLasting = isPermanent(failure) || needsOperator(failure);
            if (isLasting && !hasWarned) {
              LOGGER.log(
                  System.Logger.Level.WARNING,
                  "retrying a request in the background: " + failure.getMessage());
            }
            Runnable next = () -> repeat(requests, isNeeded, attempt, hasWarned || isLasting);
            requests.threads().schedule(isLasting ? OPERATOR_PAUSE : PAUSE, next);
          }
        };
    requests.workers().execute(task);
  }
}
