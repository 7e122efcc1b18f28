package dev.balsa.bench.recipes;

import dev.balsa.Balsa;
import dev.balsa.recipes.DistributedReadWriteLock;
import dev.balsa.recipes.LeaderElection;
import java.util.Locale;

/** A recipe for which threads can wait. */
enum BlockingRecipe {
  LOCK,
  READ_WRITE_LOCK,
  SEMAPHORE,
  ELECTION,
  LATCH,
  BARRIER,
  QUEUE;

  private static final int PERMITS = 3;
  private static final int WAITERS_PER_WRITER = 5;

  String label() {
    return name().toLowerCase(Locale.ROOT).replace("d_w", "d-w").replace('_', ' ');
  }

  /** Makes all calls of {@link #await} wait until the result is closed. */
  AutoCloseable block(Balsa balsa, String name, int waiters) throws InterruptedException {
    return switch (this) {
      case LOCK -> balsa.lock(name).acquire();
      case READ_WRITE_LOCK -> balsa.readWriteLock(name).writeLock().acquire();
      case SEMAPHORE -> balsa.semaphore(name, PERMITS).acquire(PERMITS);
      case ELECTION -> {
        LeaderElection election = balsa.election(name).campaign();
        election.waitUntilLeader();
        yield election;
      }
      case LATCH -> repeat(waiters, balsa.latch(name, waiters)::countDown);
      case BARRIER -> balsa.barrier(name, waiters + 1)::await;
      case QUEUE -> repeat(waiters, () -> balsa.queue(name, Integer.class).put(0));
    };
  }

  private static AutoCloseable repeat(int times, Runnable action) {
    return () -> {
      for (int i = 0; i < times; i++) {
        action.run();
      }
    };
  }

  /** Waits for one grant, and releases it immediately. */
  void await(Balsa balsa, String name, int waiters, int index) throws InterruptedException {
    switch (this) {
      case LOCK -> balsa.lock(name).acquire().close();
      case READ_WRITE_LOCK -> {
        DistributedReadWriteLock lock = balsa.readWriteLock(name);
        (index % WAITERS_PER_WRITER == 0 ? lock.writeLock() : lock.readLock()).acquire().close();
      }
      case SEMAPHORE -> balsa.semaphore(name, PERMITS).acquire(1).close();
      case ELECTION -> {
        try (LeaderElection election = balsa.election(name).campaign()) {
          election.waitUntilLeader();
        }
      }
      case LATCH -> balsa.latch(name, waiters).await();
      case BARRIER -> balsa.barrier(name, waiters + 1).await();
      case QUEUE -> balsa.queue(name, Integer.class).take();
    }
  }
}
