package dev.balsa.recipes;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * One instance of a {@link PartitionGroup}. It {@linkplain #terminated terminates} when it has been
 * closed and its last task has returned. Thread-safe.
 *
 * <p>Applications must not implement this interface; a release may add methods.
 */
public interface PartitionMembership extends Subscription {
  /**
   * Returns the partitions that this instance owns, without sending a request. They include those
   * whose task has failed, or is stopping for a planned move.
   *
   * @return an unmodifiable view of the holds by partition, which follows later changes
   */
  Map<Integer, Hold> owned();

  /**
   * Returns the partitions whose task is failing on this instance, without sending a request. A
   * partition is failing from an exception until its task returns normally, or a minute after the
   * end of its last pause, even if it has moved meanwhile.
   *
   * @return an unmodifiable copy
   */
  Set<Integer> failing();

  /**
   * Waits until the cluster has accepted this instance into the group for the first time. It does
   * not wait for partitions, because the instance's share may be empty.
   *
   * @param timeout the maximum time to wait
   * @return true if it has joined, and false if the timeout elapses or it is closed first
   * @throws IllegalStateException if the group's instances have another number of partitions
   * @throws dev.balsa.exception.RejectedException if the cluster has rejected the instance
   * @throws InterruptedException if the thread is interrupted while waiting
   */
  boolean awaitJoined(Duration timeout) throws InterruptedException;

  /** The same as {@link #awaitJoined}, because a task need not return. */
  @Override
  default boolean awaitFirstCall(Duration timeout) throws InterruptedException {
    return awaitJoined(timeout);
  }

  /**
   * Leaves the group. Interrupts all tasks, and waits up to two seconds for them, unless one is the
   * caller. Each partition moves as soon as its task has returned, even if that is later.
   * Idempotent.
   */
  @Override
  void close();
}
