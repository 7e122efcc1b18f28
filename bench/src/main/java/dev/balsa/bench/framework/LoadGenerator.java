package dev.balsa.bench.framework;

import dev.balsa.log.Completions;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests in the background until it is closed, and records their latencies. Thread-safe.
 */
public final class LoadGenerator implements AutoCloseable {
  private static final int OPEN_LOOP_MAX_OUTSTANDING = 4096;
  private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(2);

  /** Keeps a client from spinning while its requests fail immediately. */
  private static final Executor BACKOFF =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  private final IntFunction<CompletableFuture<?>> request;
  private final int senders;
  private final Semaphore stoppedSenders = new Semaphore(0);
  private final Recorder latencyNanos = new Recorder(3);
  private final LongAdder succeeded = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();
  private volatile boolean closed;

  private LoadGenerator(int senders, IntFunction<CompletableFuture<?>> request) {
    this.senders = senders;
    this.request = request;
  }

  /**
   * Starts clients that each send the next request as soon as the previous one completes.
   *
   * @param request sends a request for the client with the given index, without blocking
   */
  public static LoadGenerator closedLoop(int clients, IntFunction<CompletableFuture<?>> request) {
    LoadGenerator load = new LoadGenerator(clients, request);
    IntStream.range(0, clients).forEach(load::sendNext);
    return load;
  }

  /**
   * Runs a {@link #closedLoop}, and measures it from the first request to the last response. This
   * suits a duration in which only a few requests complete.
   *
   * @throws IOException if a request fails
   */
  public static Measurement run(
      int clients,
      IntFunction<CompletableFuture<?>> request,
      Duration duration,
      List<ProcessHandle> processes)
      throws IOException, InterruptedException {
    try (LoadGenerator load = new LoadGenerator(clients, request)) {
      double cpuBefore = ProcessUsage.cpuSeconds(processes);
      long start = System.nanoTime();
      IntStream.range(0, clients).forEach(load::sendNext);
      Thread.sleep(duration);
      load.requireSuccess();
      double seconds = (System.nanoTime() - start) / 1e9;
      double cpuSeconds = ProcessUsage.cpuSeconds(processes) - cpuBefore;
      return new Measurement(load.latencyNanos.getIntervalHistogram(), seconds, cpuSeconds);
    }
  }

  /**
   * Starts sending requests at a fixed rate. Latency is measured from the time at which a request
   * was due, so a stall counts against every request that it delays.
   *
   * @param request sends the request with the given sequence number, without blocking
   */
  public static LoadGenerator openLoop(int perSecond, IntFunction<CompletableFuture<?>> request) {
    LoadGenerator load = new LoadGenerator(1, request);
    Thread.ofPlatform().daemon().name("load").start(() -> load.pace(perSecond));
    return load;
  }

  /**
   * Sends the requests numbered 0 to {@code count - 1}, and waits for them.
   *
   * @throws java.util.concurrent.CompletionException if one fails; no further request is sent and
   *     none is in flight
   */
  public static void sendAll(
      int count, int maxOutstanding, IntFunction<CompletableFuture<?>> request) {
    Deque<CompletableFuture<?>> outstanding = new ArrayDeque<>();
    try {
      for (int i = 0; i < count; i++) {
        if (outstanding.size() == maxOutstanding) {
          outstanding.remove().join();
        }
        outstanding.add(request.apply(i));
      }
    } finally {
      CompletableFuture.allOf(outstanding.toArray(CompletableFuture<?>[]::new)).join();
    }
  }

  private void sendNext(int client) {
    if (closed) {
      stoppedSenders.release();
    } else {
      send(client, System.nanoTime(), () -> sendNext(client), BACKOFF);
    }
  }

  private void pace(int perSecond) {
    Semaphore window = new Semaphore(OPEN_LOOP_MAX_OUTSTANDING);
    long start = System.nanoTime();
    for (int number = 0; !closed; number++) {
      long due = start + TimeUnit.SECONDS.toNanos(number) / perSecond;
      while (System.nanoTime() - due < 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      window.acquireUninterruptibly();
      send(number, due, window::release, Runnable::run);
    }
    window.acquireUninterruptibly(OPEN_LOOP_MAX_OUTSTANDING);
    stoppedSenders.release();
  }

  private void send(int argument, long startNanos, Runnable next, Executor afterFailure) {
    CompletableFuture<?> response;
    try {
      response = request.apply(argument);
    } catch (RuntimeException e) {
      response = CompletableFuture.failedFuture(e);
    }
    var _ =
        response.whenComplete((_, failure) -> {
          if (failure == null) {
            latencyNanos.recordValue(System.nanoTime() - startNanos);
            succeeded.increment();
            next.run();
          } else {
            firstFailure.compareAndSet(null, Completions.cause(failure));
            failed.increment();
            afterFailure.execute(next);
          }
        });
  }

  /** Measures the successful requests of the next interval, and the CPU time of this process. */
  public Measurement measure(Duration duration) throws InterruptedException {
    return measure(duration, List.of(ProcessHandle.current()));
  }

  /** Measures the successful requests of the next interval, and the CPU time of the processes. */
  public Measurement measure(Duration duration, List<ProcessHandle> processes)
      throws InterruptedException {
    return Measurement.take(latencyNanos, duration, processes);
  }

  /** Returns the number of requests that have succeeded, measured or not. */
  public long succeeded() {
    return succeeded.sum();
  }

  /** Returns the number of requests that have failed. */
  public long failed() {
    return failed.sum();
  }

  /**
   * Stops the load and checks that every request succeeded.
   *
   * @throws IOException if one failed, which invalidates the measurements
   */
  public void requireSuccess() throws IOException {
    close();
    if (failed() > 0) {
      throw new IOException(
          "the results are invalid: %d of %d requests failed, the first with %s"
              .formatted(failed(), failed() + succeeded(), firstFailure.get()),
          firstFailure.get());
    }
  }

  /**
   * Stops sending and waits for the outstanding requests. Idempotent.
   *
   * @throws IOException if they do not complete within two minutes
   */
  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    try {
      if (!stoppedSenders.tryAcquire(senders, DRAIN_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new IOException("requests are still outstanding two minutes after the load stopped");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for outstanding requests");
    }
  }
}
