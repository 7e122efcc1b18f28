package dev.balsa.recipes;

import java.util.concurrent.locks.ReadWriteLock;

/**
 * Admits either many readers or one writer across a cluster. The lock is fair: a reader waits for
 * every writer that arrived before it, unless its thread already holds the lock.
 *
 * {@snippet :
 * DistributedReadWriteLock schema = balsa.readWriteLock("schema");
 * schema.writeLock().lock();
 * schema.readLock().lock();
 * schema.writeLock().unlock(); // downgrades: other readers may enter, but no writer
 * schema.readLock().unlock();
 * }
 *
 * <p>A thread that has locked the write lock can also lock the read lock; both then share one
 * {@link Hold}. Upgrading is not possible: if a thread holds only the read lock, the write lock's
 * {@code tryLock} methods return false immediately, and its {@code lock} methods throw {@link
 * IllegalStateException} instead of deadlocking. Holds from {@link DistributedLock#acquire} belong
 * to no thread, so these rules do not apply to them.
 *
 * <p>Read-write locks are thread-safe. Each side follows the rules of {@link DistributedLock}.
 *
 * <p>Applications must not implement this interface; a release may add methods.
 */
public interface DistributedReadWriteLock extends ReadWriteLock {
  /** {@return the lock for reading} */
  @Override
  DistributedLock readLock();

  /** {@return the lock for writing} */
  @Override
  DistributedLock writeLock();
}
