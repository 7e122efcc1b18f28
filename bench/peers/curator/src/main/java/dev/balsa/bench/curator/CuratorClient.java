package dev.balsa.bench.curator;

import dev.balsa.faults.LocalCluster;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.AtomicValue;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;

/** A Curator client of one ZooKeeper server. */
record CuratorClient(CuratorFramework curator) implements Client {
  static CuratorClient connect(String endpoint) throws IOException, InterruptedException {
    CuratorFramework curator =
        CuratorFrameworkFactory.builder()
            .connectString(endpoint)
            .ensembleTracker(false)
            .retryPolicy(new RetryNTimes(3, 100))
            .build();
    curator.start();
    if (!curator.blockUntilConnected((int) LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      curator.close();
      throw new IOException("cannot connect to ZooKeeper at " + endpoint);
    }
    return new CuratorClient(curator);
  }

  @Override
  public Callable<?> locked(String name, Runnable action) {
    var lock = new InterProcessMutex(curator, "/" + name);
    return () -> {
      lock.acquire();
      try {
        action.run();
      } finally {
        lock.release();
      }
      return name;
    };
  }

  /** After a conflict, it waits for 1 ms, which leaves the servers to the other threads. */
  @Override
  public Callable<Long> increment(String name) {
    var counter =
        new DistributedAtomicLong(curator, "/" + name, new RetryNTimes(Integer.MAX_VALUE, 1));
    return () -> {
      AtomicValue<Long> result = counter.increment();
      if (!result.succeeded()) {
        throw new IOException("Curator gave up on an increment");
      }
      return result.postValue();
    };
  }

  @Override
  public void close() {
    curator.close();
  }
}
