package dev.balsa.bench.curator;

import dev.balsa.Balsa;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.DistributedLock;
import java.util.concurrent.Callable;

/** An embedded member or a client of Balsa. */
record BalsaClient(Balsa balsa) implements Client {
  @Override
  public Callable<?> locked(String name, Runnable action) {
    DistributedLock lock = balsa.lock(name);
    return () -> {
      try (var _ = lock.acquire()) {
        action.run();
      }
      return name;
    };
  }

  @Override
  public Callable<Long> increment(String name) {
    DistributedCounter counter = balsa.counter(name);
    return () -> counter.addAndGet(1);
  }

  @Override
  public void close() {
    balsa.close();
  }
}
