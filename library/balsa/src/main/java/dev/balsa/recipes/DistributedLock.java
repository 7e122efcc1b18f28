package dev.balsa.recipes;

import dev.balsa.exception.LockLostException;
import dev.balsa.exception.RequestFailedException;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * A lock that all members share with each other and with clients of etcd: first come, first served.
 * Safe for use by many threads.
 *
 * <p>{@link #acquire()} gives a {@link Hold}, which belongs to no thread and is not reentrant. The
 * methods of {@link Lock} are reentrant and bind the hold to the calling thread; entering a lost
 * lock again throws {@link LockLostException}.
 *
 * <p>A call without a time limit waits while the cluster has no majority. A time limit bounds the
 * wait for other holders; a request that is under way still gets its request timeout, and the call
 * ends with a {@link RequestFailedException} if the cluster does not answer. So does every call
 * when the member stops. A call that ends without the lock never gets it later.
 */
public interface DistributedLock extends Lock {
  /** Waits until this program has the lock. */
  Hold acquire() throws InterruptedException;

  /** As {@link #acquire}; null if the time is over first. Zero does not wait for other holders. */
  @Nullable Hold tryAcquire(Duration atMost) throws InterruptedException;

  /**
   * The hold that this thread has through the methods of {@link Lock}.
   *
   * @throws IllegalMonitorStateException if it has none
   */
  Hold current();

  /** An interrupt does not end the wait, but moves the thread to the end of the queue. */
  @Override
  void lock();

  /**
   * Leaves the lock once; the last time releases it as {@link Hold#close} does.
   *
   * @throws IllegalMonitorStateException if this thread has not locked it
   */
  @Override
  void unlock();

  /** Not supported. */
  @Override
  Condition newCondition();
}
