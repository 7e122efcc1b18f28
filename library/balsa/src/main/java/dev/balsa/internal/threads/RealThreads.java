package dev.balsa.internal.threads;

import dev.balsa.node.NanoClock;
import dev.balsa.node.sessions.SessionTicker;
import java.security.SecureRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** An implementation that uses real threads and the system clock. */
public final class RealThreads implements ApplicationThreads {
  public static final RealThreads INSTANCE = new RealThreads();

  private final Executor callbacks =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("balsa-answer-", 0).factory());

  private final NanoClock clock = NanoClock.system();
  private final SecureRandom random = new SecureRandom();

  private RealThreads() {}

  @Override
  public long nanos() {
    return clock.nanos();
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public long randomId() {
    return random.nextLong(1, Long.MAX_VALUE);
  }

  @Override
  public boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException {
    try {
      future.get(nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | CancellationException failed) {
      return true;
    } catch (TimeoutException late) {
      return false;
    }
  }

  @Override
  public Executor callbacks() {
    return callbacks;
  }

  @Override
  public Thread start(String name, Runnable task) {
    return Thread.ofPlatform().name(name).daemon().start(task);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> future() {
    return new CompletableFuture<>();
  }

  @Override
  public SessionTicker ticker(String name, int pauseMillis) {
    return SessionTicker.thread(name, pauseMillis);
  }
}
