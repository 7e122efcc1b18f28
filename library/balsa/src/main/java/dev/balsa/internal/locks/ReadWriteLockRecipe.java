package dev.balsa.internal.locks;

import dev.balsa.kv.requests.KeyValue;
import dev.balsa.recipes.DistributedLock;
import dev.balsa.recipes.DistributedReadWriteLock;

/** Implements {@link DistributedReadWriteLock}. */
public final class ReadWriteLockRecipe implements DistributedReadWriteLock {
  private static final String READ = "read ";
  private static final String WRITE = "write ";

  private final WaitQueue queue;

  public ReadWriteLockRecipe(WaitQueue queue) {
    this.queue = queue;
  }

  @Override
  public DistributedLock readLock() {
    return new LockRecipe(
        queue,
        READ + queue.context().address(),
        (older, view) ->
            older.stream()
                .filter(pair -> !pair.value().utf8().startsWith(READ))
                .limit(1)
                .map(KeyValue::key)
                .toList());
  }

  @Override
  public DistributedLock writeLock() {
    return new LockRecipe(queue, WRITE + queue.context().address(), WaitQueue.EXCLUSIVE);
  }
}
