package dev.balsa.internal.threads;

import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.node.NanoClock;
import dev.balsa.node.sessions.SessionTicker;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** An implementation that uses real threads and the system clock. */
public final class RealThreads implements ApplicationThreads {
  public static final RealThreads INSTANCE = new RealThreads();

  /**
   * The maximum number of platform threads in the process for callbacks, and again for completions.
   * Platform threads are preferred because the application's virtual threads may pin every carrier
   * while they wait for Balsa, as they do in a synchronized block before Java 24.
   */
  static final int PLATFORM_THREADS_MAX = 256;

  /** The maximum number of threads in the process that read tables. */
  static final int READERS_MAX = 16;

  private static final long READER_IDLE_SECONDS = 10;

  private final Executor readers = newReaders();
  private final Executor completions =
      new CompletionExecutor("balsa-completion", PLATFORM_THREADS_MAX);
  private final Semaphore callbackThreads = new Semaphore(PLATFORM_THREADS_MAX);

  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(
          1,
          Thread.ofPlatform()
              .name("balsa-timer")
              .daemon()
              .inheritInheritableThreadLocals(false)
              .factory());

  private final NanoClock clock = NanoClock.system();
  private final SecureRandom random = new SecureRandom();

  private RealThreads() {
    timer.setKeepAliveTime(1, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
  }

  private static Executor newReaders() {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            READERS_MAX,
            READERS_MAX,
            READER_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform()
                .name("balsa-reader")
                .daemon()
                .inheritInheritableThreadLocals(false)
                .factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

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
    return random.nextLong(1, LeaseGrantRequest.TIMER_ID_MIN);
  }

  @Override
  public boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException {
    NonBlocking.check();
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
    return this::startCallback;
  }

  /** Never reuses a thread, because a thread that ends may still own a reentrant lock. */
  private void startCallback(Runnable task) {
    if (!callbackThreads.tryAcquire()) {
      Thread.ofVirtual().name("balsa-callback").start(task);
      return;
    }
    start(
        "balsa-callback",
        () -> {
          try {
            task.run();
          } finally {
            callbackThreads.release();
          }
        });
  }

  @Override
  public Executor completions() {
    return completions;
  }

  @Override
  public Executor readers() {
    return readers;
  }

  @Override
  public Thread start(String name, Runnable task) {
    return Thread.ofPlatform().name(name).daemon().start(task);
  }

  @Override
  public <T extends @Nullable Object> ApplicationFuture<T> future() {
    return new ApplicationFuture<>();
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    var unused = timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public SessionTicker ticker(String name, int pauseMillis) {
    return SessionTicker.thread(name, pauseMillis);
  }
}
