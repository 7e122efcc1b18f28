package dev.balsa.internal.locks;

import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.Uninterruptibly;
import dev.balsa.recipes.DistributedLock;
import dev.balsa.recipes.Hold;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/** Implements {@link DistributedLock}. */
public final class LockRecipe implements DistributedLock {
  private final RecipeContext context;
  private final WaitQueue queue;
  private final String value;
  private final WaitQueue.Rule rule;

  public LockRecipe(WaitQueue queue) {
    this(queue, queue.context().address(), WaitQueue.EXCLUSIVE);
  }

  public LockRecipe(WaitQueue queue, String value, WaitQueue.Rule rule) {
    this.context = queue.context();
    this.queue = queue;
    this.value = value;
    this.rule = rule;
  }

  @Override
  public Hold acquire() throws InterruptedException {
    return Objects.requireNonNull(queue.acquire(value, rule, context.noDeadline()));
  }

  @Override
  public @Nullable Hold tryAcquire(Duration atMost) throws InterruptedException {
    return queue.acquire(value, rule, context.deadline(atMost));
  }

  @Override
  public Hold current() {
    return context.threadHolds().current(queue.prefix(), value);
  }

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

  @Override
  public void unlock() {
    context.threadHolds().leave(queue.prefix(), value);
  }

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
