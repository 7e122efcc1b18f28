package dev.balsa.telemetry;

import dev.balsa.exception.RequestFailedException;
import org.jspecify.annotations.Nullable;

/**
 * Observes the requests of a member or a client, for metrics and tracing.
 *
 * {@snippet :
 * balsa.observe(operation -> {
 *   long start = System.nanoTime();
 *   return failure -> System.out.println(operation + ": " + (System.nanoTime() - start) + " ns");
 * });
 * }
 *
 * <p>Implementations must be thread-safe and must not block. Their exceptions do not affect the
 * request; the first one is logged.
 *
 * <p>Applications may implement this interface.
 */
@FunctionalInterface
public interface RequestObserver {
  /**
   * Called when a request begins, on the calling thread, so that its trace context is available.
   *
   * @param operation {@code Read}, {@code Command} for a state machine, or etcd's name of a write,
   *     such as {@code Put} or {@code Txn}; there are fewer than 20 values
   * @return the receiver of the request's further events
   */
  Observation begin(String operation);

  /**
   * Receives the events of one request. Reads, and the requests of a client, only end.
   *
   * <p>Applications may implement this interface.
   */
  @FunctionalInterface
  interface Observation {
    /** Called each time an embedded member sends or resends a write. */
    default void sent() {}

    /**
     * Called when an embedded member has applied a log entry that contains the write.
     *
     * @param index the index of the entry
     * @param sinceCommitNanos the time since the member learned that the entry is committed
     */
    default void applied(long index, long sinceCommitNanos) {}

    /**
     * Called once, when the request ends.
     *
     * @param failure null on success, or else a {@link dev.balsa.exception.RejectedException} or an
     *     {@link dev.balsa.exception.UnknownOutcomeException}
     */
    void ended(@Nullable RequestFailedException failure);
  }
}
