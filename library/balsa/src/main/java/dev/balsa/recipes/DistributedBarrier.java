package dev.balsa.recipes;

import java.time.Duration;
import java.util.concurrent.TimeoutException;

/**
 * Lets a number of parties wait for each other, round after round. A party that dies or gives up
 * leaves, and the others wait for another one: the barrier never breaks. Errors, time limits and
 * threads are as in {@link DistributedLock}.
 */
public interface DistributedBarrier {
  /**
   * Waits until all parties wait. A party that is interrupted, loses its lease or gets no answer at
   * the very end of a round may have counted without learning of it.
   *
   * @return the round, from 1; the same for all its parties
   * @throws TimeoutException if the time is over first; it names the parties that were present
   */
  long await(Duration atMost) throws InterruptedException, TimeoutException;
}
