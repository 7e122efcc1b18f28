package dev.balsa.internal.locks;

import dev.balsa.core.Bytes;
import dev.balsa.exception.HoldEndedException;
import dev.balsa.internal.holds.Acquisition;
import dev.balsa.internal.holds.KeyCreation;
import dev.balsa.internal.holds.LeasedKey;
import dev.balsa.internal.holds.LockMode;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.holds.WaitQueue;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.Retries;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.NonBlocking;
import dev.balsa.internal.threads.RetriedCode;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.recipes.DistributedLock;
import dev.balsa.recipes.Hold;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/** A lock, or one side of a read-write lock. */
public record LockRecipe(RecipeContext context, Bytes prefix, LockMode mode)
    implements DistributedLock {
  @Override
  public Hold acquire() throws InterruptedException {
    return Objects.requireNonNull(acquisition(context.noDeadline()).await());
  }

  @Override
  public @Nullable Hold tryAcquire(Duration timeout) throws InterruptedException {
    return acquisition(context.deadline(timeout)).await();
  }

  private Acquisition acquisition(Deadline deadline) {
    boolean isImmediate = deadline.lengthNanos() == 0;
    var kind = mode == LockMode.EXCLUSIVE ? WaitQueue.Kind.EXCLUSIVE : WaitQueue.Kind.READ_WRITE;
    return new Acquisition(
        WaitQueue.open(context, kind, prefix),
        mode.valuePrefix() + context.address(),
        isImmediate ? this::ifFree : KeyCreation.Guard.NONE,
        isImmediate,
        deadline);
  }

  /** Returns a transaction that creates the key only if no key would make it wait. */
  private TxnRequest ifFree(List<RequestOp> create) {
    Bytes end = KeyRange.prefixEnd(prefix);
    Compare isEmpty = KeyHandle.noKeys(prefix, end);
    // A comparison of values fails for an empty range, so it cannot replace the first condition.
    Compare hasOnlyReaders =
        new Compare(
            prefix,
            end,
            Compare.Relation.LESS,
            Compare.Target.VALUE,
            0,
            Bytes.utf8(WaitQueue.WRITE));
    return new TxnRequest(
        List.of(isEmpty),
        create,
        mode == LockMode.READ
            ? List.of(new TxnRequest(List.of(hasOnlyReaders), create, List.of()))
            : List.of());
  }

  @Override
  public Optional<String> holder() {
    return context
        .report(WaitQueue.readOldest(context, prefix))
        .map(pair -> (pair.value().isEmpty() ? pair.key() : pair.value()).utf8())
        .filter(value -> value.startsWith(mode.valuePrefix()))
        .map(value -> value.substring(mode.valuePrefix().length()));
  }

  @Override
  public Hold current() {
    return context.threadHolds().current(prefix, mode);
  }

  @Override
  public int holdCount() {
    return context.threadHolds().count(prefix, mode);
  }

  @Override
  public boolean isHeldByCurrentThread() {
    return context.threadHolds().isHeld(prefix, mode);
  }

  @Override
  public void lock() {
    Deadline never = context.noDeadline();
    context.threadHolds().forgetIfLost(prefix);
    rejectUpgrade();
    if (!reenter()) {
      enter(acquisition(never).awaitUninterruptibly());
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    Deadline never = context.noDeadline();
    Retries.throwIfInterrupted();
    context.threadHolds().forgetIfLost(prefix);
    rejectUpgrade();
    if (!reenter()) {
      enter(acquisition(never).await());
    }
  }

  @Override
  public boolean tryLock() {
    Deadline now = context.deadline(Duration.ZERO);
    context.threadHolds().forgetIfLost(prefix);
    return !isUpgrade() && (reenter() || enter(acquisition(now).awaitUninterruptibly()));
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    Deadline deadline = context.deadline(Duration.ofNanos(unit.toNanos(time)));
    Retries.throwIfInterrupted();
    context.threadHolds().forgetIfLost(prefix);
    return !isUpgrade() && (reenter() || enter(acquisition(deadline).await()));
  }

  @Override
  public void unlock() {
    RetriedCode.check();
    NonBlocking.check();
    LeasedKey hold = context.threadHolds().leave(prefix, mode);
    if (holdCount() > 0) {
      return;
    }
    Throwable replaced = context.requests().lastFailures().current();
    try {
      if (!context.threadHolds().isEntered(prefix)) {
        context.requests().lastFailures().onUnlocked();
        hold.close();
      } else if (mode == LockMode.WRITE) {
        // The key keeps its place, so no waiting writer can come between the two modes.
        hold.rewrite(WaitQueue.READ + context.address());
      }
    } catch (HoldEndedException ended) {
      // In a finally block, this would replace the transaction's exception, which permits a retry.
      if (!hold.hasFailedTransaction) {
        throw replaced == null
            ? ended
            : new HoldEndedException(
                ended.getMessage()
                    + "; a request under this lock has failed: "
                    + replaced.getMessage(),
                replaced);
      }
    }
  }

  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException(
        "distributed locks do not support conditions; use a latch or a queue");
  }

  private boolean isUpgrade() {
    return mode != LockMode.READ && holdCount() == 0 && context.threadHolds().isEntered(prefix);
  }

  private void rejectUpgrade() {
    if (isUpgrade()) {
      throw new IllegalStateException(
          "this thread holds the read lock of %s and would deadlock; unlock it first"
              .formatted(RecipeContext.name(prefix)));
    }
  }

  private boolean reenter() {
    return context.threadHolds().reenter(prefix, mode);
  }

  private boolean enter(@Nullable LeasedKey hold) {
    if (hold != null) {
      context.requests().lastFailures().onLocked();
      context.threadHolds().enter(prefix, mode, hold);
    }
    return hold != null;
  }

  @Override
  public String toString() {
    return mode.valuePrefix() + "lock " + RecipeContext.name(prefix);
  }
}
