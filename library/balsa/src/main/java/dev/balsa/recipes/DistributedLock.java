package dev.balsa.recipes;

import dev.balsa.Balsa;
import dev.balsa.member.Deadline;
import dev.balsa.member.Uninterruptibly;
import dev.balsa.node.RequestException;
import dev.balsa.recipes.holds.LeasedKey;
import dev.balsa.recipes.holds.RecipeContext;
import dev.balsa.recipes.holds.Retries;
import dev.balsa.recipes.holds.WaitQueue;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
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
 * ends with a {@link RequestException} if the cluster does not answer. So does every call when the
 * member stops. A call that ends without the lock never gets it later.
 */
public final class DistributedLock implements Lock {
  private final RecipeContext context;
  private final WaitQueue queue;
  private final String value;
  private final WaitQueue.Rule rule;

  /** Programs call {@link Balsa#lock}. */
  public DistributedLock(WaitQueue queue) {
    this(queue, queue.context().address(), WaitQueue.EXCLUSIVE);
  }

  DistributedLock(WaitQueue queue, String value, WaitQueue.Rule rule) {
    this.context = queue.context();
    this.queue = queue;
    this.value = value;
    this.rule = rule;
  }

  /** Waits until this program has the lock. */
  public Hold acquire() throws InterruptedException {
    return Objects.requireNonNull(queue.acquire(value, rule, context.noDeadline()));
  }

  /** As {@link #acquire}; null if the time is over first. Zero does not wait for other holders. */
  public @Nullable Hold tryAcquire(Duration atMost) throws InterruptedException {
    return queue.acquire(value, rule, context.deadline(atMost));
  }

  /**
   * The hold that this thread has through the methods of {@link Lock}.
   *
   * @throws IllegalMonitorStateException if it has none
   */
  public Hold current() {
    return context.threadHolds().current(queue.prefix(), value);
  }

  /** An interrupt does not end the wait, but moves the thread to the end of the queue. */
  @Override
  public void lock() {
    enterUninterruptibly(context.noDeadline());
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    enter(context.noDeadline());
  }

  @Override
  public boolean tryLock() {
    return enterUninterruptibly(context.deadline(Duration.ZERO));
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return enter(context.deadline(Duration.ofNanos(unit.toNanos(time))));
  }

  /**
   * Leaves the lock once; the last time releases it as {@link Hold#close} does.
   *
   * @throws IllegalMonitorStateException if this thread has not locked it
   */
  @Override
  public void unlock() {
    context.threadHolds().leave(queue.prefix(), value);
  }

  /** Not supported. */
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException(
        "distributed locks do not support conditions; use a latch or a queue");
  }

  private boolean enter(Deadline deadline) throws InterruptedException {
    Retries.throwIfInterrupted();
    if (context.threadHolds().reenter(queue.prefix(), value)) {
      return true;
    }
    LeasedKey hold = queue.acquire(value, rule, deadline);
    if (hold != null) {
      context.threadHolds().enter(queue.prefix(), value, hold);
    }
    return hold != null;
  }

  private boolean enterUninterruptibly(Deadline deadline) {
    return Uninterruptibly.await(() -> enter(deadline));
  }
}
