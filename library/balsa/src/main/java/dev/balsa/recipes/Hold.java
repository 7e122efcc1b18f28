package dev.balsa.recipes;

import dev.balsa.exception.LockLostException;

/**
 * A lock, permits or an element of a queue that this program has. A hold ends when the program
 * closes it, or when it is lost: the member's lease has run out, the member has stopped, or a
 * client has deleted its key. A lost hold never comes back. Safe for use by many threads.
 *
 * <p>No hold can stop a thread that was paused between {@link #isHeld} and its next instruction. So
 * guard data in Balsa with {@link Transaction#require}, and other resources with the {@link
 * #token}.
 */
public interface Hold extends AutoCloseable {
  /**
   * The fencing token: it is greater than that of every earlier hold that this one excludes. A
   * resource should remember the greatest token that it has seen, and refuse smaller ones.
   */
  long token();

  /**
   * Whether this program still has it. Sends no request. True means that no other program had it
   * when the call began, provided that the clocks of the members run at rates within 1 % of each
   * other and that no client has deleted its key or revoked its lease by hand.
   */
  boolean isHeld();

  /**
   * Runs an action once if the hold is lost, on a thread of its own; at once if it is lost already.
   * Exceptions of the action are logged.
   *
   * @return this hold
   */
  Hold onLost(Runnable action);

  /**
   * Releases it. If the cluster does not answer within the request timeout, the release goes on in
   * the background. Further calls do nothing.
   *
   * @throws LockLostException if it was lost before, so that another program may have had it
   */
  @Override
  void close();
}
