package dev.balsa.internal.threads;

import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RequestFailedException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An instance, an election or a subscription, whose closing ends the application's code with an
 * exception that is not worth reporting.
 */
public interface CloseScope {
  /** The causes of an exception can form a cycle. */
  int CAUSES_MAX = 16;

  /** Returns whether closing has begun. Once true, it stays true. */
  boolean isClosing();

  /**
   * Returns whether closing explains an exception that the calling thread has caught. An
   * interrupted request keeps the interrupt status of its thread.
   */
  default boolean isCausedByClose(Throwable thrown) {
    boolean isInterrupted = Thread.currentThread().isInterrupted();
    return isClosing()
        && Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
            .limit(CAUSES_MAX)
            .anyMatch(each ->
                each instanceof InterruptedException
                    || (each instanceof RequestFailedException && isInterrupted)
                    || isRejection(each));
  }

  /** Returns whether a failure only says that the member or client is closing or has stopped. */
  static boolean isRejection(@Nullable Throwable failure) {
    return failure instanceof RejectedException rejected
        && rejected.reason() == RejectedException.Reason.CLOSED;
  }
}
