package dev.balsa.recipes;

import java.util.concurrent.locks.ReadWriteLock;

/**
 * A lock for many readers or one writer. It is fair: a reader waits for every writer that came
 * before it. A thread that has locked one side gets an {@link IllegalStateException} from the other
 * side. Everything else is as in {@link DistributedLock}.
 */
public interface DistributedReadWriteLock extends ReadWriteLock {
  @Override
  DistributedLock readLock();

  @Override
  DistributedLock writeLock();
}
