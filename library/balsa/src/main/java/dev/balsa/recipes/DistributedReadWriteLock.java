package dev.balsa.recipes;

import dev.balsa.Balsa;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.recipes.holds.WaitQueue;
import java.util.concurrent.locks.ReadWriteLock;

/**
 * A lock for many readers or one writer. It is fair: a reader waits for every writer that came
 * before it. A thread that has locked one side gets an {@link IllegalStateException} from the other
 * side. Everything else is as in {@link DistributedLock}.
 */
public final class DistributedReadWriteLock implements ReadWriteLock {
  private static final String READ = "read ";
  private static final String WRITE = "write ";

  private final WaitQueue queue;

  /** Programs call {@link Balsa#readWriteLock}. */
  public DistributedReadWriteLock(WaitQueue queue) {
    this.queue = queue;
  }

  @Override
  public DistributedLock readLock() {
    return new DistributedLock(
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
    return new DistributedLock(queue, WRITE + queue.context().address(), WaitQueue.EXCLUSIVE);
  }
}
