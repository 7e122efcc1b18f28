package dev.balsa.internal.threads;

import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.log.Daemons;
import dev.balsa.node.NanoClock;
import dev.balsa.node.sessions.SessionTicker;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** An implementation that uses real threads and the system clock. */
public final class RealThreads implements ApplicationThreads {
  /** The threads for code that belongs to no application. */
  public static final RealThreads INSTANCE = new RealThreads(RealThreads.class.getClassLoader());

  /**
   * The maximum number of platform threads in the process for callbacks, and again for each of the
   * executors of completions and listeners. Platform threads are preferred because the
   * application's virtual threads are not preempted, so those that compute can occupy every
   * carrier.
   */
  static final int PLATFORM_THREADS_MAX = 256;

  /** Steps rarely block, and a burst of them must not turn pending calls into threads. */
  private static final int STEP_THREADS_MAX = 4;

  /** The maximum number of threads in the process that read tables. */
  static final int READERS_MAX = 16;

  private static final long READER_IDLE_SECONDS = 2;

  private static final Executor READERS = newReaders();
  private static final Executor COMPLETIONS =
      new CompletionExecutor("balsa-completion", PLATFORM_THREADS_MAX);
  private static final Executor LISTENERS =
      new CompletionExecutor("balsa-listener", PLATFORM_THREADS_MAX);
  private static final Executor STEPS = new CompletionExecutor("balsa-step", STEP_THREADS_MAX);
  private static final Semaphore CALLBACK_THREADS = new Semaphore(PLATFORM_THREADS_MAX);

  private final NanoClock clock = NanoClock.system();
  private final SecureRandom random = new SecureRandom();

  private final @Nullable ClassLoader contextLoader;

  private RealThreads(@Nullable ClassLoader contextLoader) {
    this.contextLoader = contextLoader;
  }

  /** Returns threads that run every task with the calling thread's context class loader. */
  public static RealThreads forCaller() {
    return new RealThreads(Thread.currentThread().getContextClassLoader());
  }

  /** Lends a thread that all applications share to this one. */
  private Runnable inContext(Runnable task) {
    return () -> {
      Thread thread = Thread.currentThread();
      ClassLoader before = thread.getContextClassLoader();
      thread.setContextClassLoader(contextLoader);
      try {
        task.run();
      } finally {
        thread.setContextClassLoader(before);
      }
    };
  }

  private static Executor newReaders() {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            READERS_MAX,
            READERS_MAX,
            READER_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Daemons.named("balsa-reader"));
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
    if (!CALLBACK_THREADS.tryAcquire()) {
      virtualThreads().execute(task);
      return;
    }
    start(
        "balsa-callback",
        () -> {
          try {
            task.run();
          } finally {
            CALLBACK_THREADS.release();
          }
        });
  }

  @Override
  public Executor virtualThreads() {
    return task ->
        Thread.ofVirtual()
            .name("balsa-callback")
            .inheritInheritableThreadLocals(false)
            .start(inContext(task));
  }

  @Override
  public Executor completions() {
    return task -> COMPLETIONS.execute(inContext(task));
  }

  @Override
  public Executor listeners() {
    return task -> LISTENERS.execute(inContext(task));
  }

  @Override
  public Executor steps() {
    return task -> STEPS.execute(inContext(task));
  }

  @Override
  public Executor readers() {
    return task -> Daemons.startOrRetry(() -> READERS.execute(inContext(task)));
  }

  @Override
  public Thread start(String name, Runnable task) {
    Thread thread = Daemons.named(name, contextLoader).newThread(task);
    Daemons.startOrRetry(thread::start);
    return thread;
  }

  @Override
  public <T extends @Nullable Object> ApplicationFuture<T> future() {
    return new ApplicationFuture<>();
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    Daemons.after(delay.toNanos(), TimeUnit.NANOSECONDS).execute(task);
  }

  @Override
  public void reserveUntil(CompletableFuture<?> end) {
    Daemons.keepTimerUntil(end);
  }

  @Override
  public SessionTicker ticker(String name, int pauseMillis) {
    return SessionTicker.thread(name, pauseMillis);
  }
}
