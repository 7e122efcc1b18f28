package dev.balsa.telemetry;

import dev.balsa.kv.requests.KvException;
import dev.balsa.node.RequestException;
import org.jspecify.annotations.Nullable;

/**
 * Receives each request of the structures of one member. The member does not depend on it: the
 * first exception from an observer is logged, and all are ignored. Called by many threads; every
 * method must return at once.
 */
@FunctionalInterface
public interface RequestObserver {
  /**
   * A request begins. Called on the thread that makes it, so the context of a trace is at hand.
   *
   * @param operation {@code Read}, {@code Command} for a state machine of the program, or etcd's
   *     name of a write, such as {@code Put} or {@code Txn}; there are fewer than 20
   */
  Observation begin(String operation);

  /** The progress of one request. A read only ends. */
  interface Observation {
    /** The write was handed to the node; again for each repetition. */
    default void sent() {}

    /**
     * This member has applied an entry with the write.
     *
     * @param index of the entry in the log
     * @param sinceCommitNanos how long ago this member learned that the entry is committed
     */
    default void applied(long index, long sinceCommitNanos) {}

    /**
     * The request has ended. Called once.
     *
     * @param failure null if it is done; a {@link RequestException}, or the {@link KvException} of
     *     a write that the store refused
     */
    void ended(@Nullable Throwable failure);
  }
}
