package dev.balsa.bench.curator;

import java.util.concurrent.Callable;

/** One instance of an application, which several threads share. */
interface Client extends AutoCloseable {
  /** Returns a task that acquires a lock, runs an action and releases the lock. */
  Callable<?> locked(String name, Runnable action);

  /** Returns a task that adds 1 to a counter and returns the new value. */
  Callable<Long> increment(String name);

  @Override
  void close();
}
