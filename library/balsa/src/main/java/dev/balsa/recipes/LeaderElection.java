package dev.balsa.recipes;

import dev.balsa.exception.RequestFailedException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;

/**
 * A candidate in the election of one leader for a name. It stands from its creation until it is
 * closed, and again by itself after a loss. The oldest candidate leads. Safe for use by many
 * threads.
 */
public interface LeaderElection extends AutoCloseable {
  /**
   * Calls back each time this candidate has begun to lead; also soon, if it leads already. One
   * thread makes all calls, in order: for each token first onLeader, then onFollower. Exceptions
   * are logged.
   *
   * @param token gets the fencing token, as of {@link Hold#token}
   */
  void onLeader(LongConsumer token);

  /**
   * Calls back each time this candidate stops leading, with the token that onLeader got. After a
   * loss another candidate may lead already. Register it before onLeader, so that it misses no
   * call.
   */
  void onFollower(LongConsumer token);

  /**
   * Waits until this candidate leads.
   *
   * @return the token, or nothing if the time is over or the election is closed
   */
  OptionalLong waitUntilLeader(Duration atMost) throws InterruptedException;

  /** Whether this candidate leads. Sends no request, and is as certain as {@link Hold#isHeld}. */
  boolean isLeader();

  /**
   * The text of the leader; nothing if there is no candidate.
   *
   * @throws RequestFailedException as {@link DistributedValue}
   */
  Optional<String> leader();

  /**
   * Stops leading, if this candidate leads, and stands again as the last one. Returns at once. The
   * next leader begins when onFollower has returned here.
   */
  void resign();

  /**
   * Leaves the election. Waits up to a second for the callbacks, and then interrupts an onLeader
   * callback that is still running. The next leader begins when onFollower has returned, even if
   * that is later. Idempotent.
   */
  @Override
  void close();
}
