package dev.balsa.recipes;

/**
 * Represents ownership of a lock, of permits, of a queue element or of an election's leadership. A
 * hold ends when it is closed or lost. It is lost if the lease of its member or client expires,
 * that instance stops or can no longer watch the key, another client deletes the key, or the
 * cluster is restored from a backup. A lost hold is never regained.
 *
 * <p>A thread can be paused between {@link #isHeld} and its next instruction, and lose the hold
 * meanwhile. Guard data in Balsa with {@link Transaction#require}, and other resources with the
 * {@linkplain #token fencing token}.
 *
 * {@snippet :
 * try (Hold hold = balsa.lock("report").acquire()) {
 *   balsa.runInTransaction(tx -> {
 *     tx.require(hold);
 *     balsa.counter("reports").within(tx).add(1);
 *   });
 * }
 * }
 *
 * <p>Holds are thread-safe and do not belong to a thread, except that the hold of {@link
 * DistributedLock#current} is lost when the thread that locked it ends.
 *
 * <p>Applications must not implement this interface; a release may add methods.
 */
public interface Hold extends AutoCloseable {
  /**
   * Returns the fencing token, which is greater than that of every earlier hold that this one
   * excludes. A resource should remember the greatest token that it has seen and reject smaller
   * ones.
   *
   * @return the token, which is positive
   */
  long token();

  /**
   * Returns whether this hold is still valid, without sending a request. True means that no
   * conflicting hold existed when the call began, provided that clock rates differ by at most 1%
   * and that no client has deleted the key or revoked the lease. Against etcd, which can revoke a
   * lease early, the result is only advisory.
   *
   * @return false if this hold has been closed or lost
   */
  boolean isHeld();

  /**
   * Registers an action that runs once, on its own thread, if this hold is lost or has already been
   * lost. It does not start after the hold has been closed, even if the loss came first. If it
   * throws, the exception is logged, and {@link Subscription#terminated} fails with it.
   *
   * @param action the action
   * @return the subscription, which removes the action; it ends when the action has returned or
   *     this hold is closed
   */
  Subscription onLost(Runnable action);

  /**
   * Releases this hold, even if the thread is interrupted. If the cluster does not respond within
   * the request timeout, the release continues in the background. Waits up to a second for a
   * running {@link #onLost} action. Further calls have no effect.
   *
   * @throws dev.balsa.exception.HoldEndedException if the hold was lost, so another process may
   *     have acquired it; transactions that have committed remain in effect
   */
  @Override
  void close();
}
