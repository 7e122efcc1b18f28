package dev.balsa.internal.remote;

import dev.balsa.exception.RejectedException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.internal.backend.Outage;
import dev.balsa.internal.remote.TransportException.Kind;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.log.AsyncLogger;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Makes calls on a transport, retries those that are safe to repeat, and fails over when the server
 * stops responding. Confined to the event loop, on which its futures also complete.
 */
final class FailoverConnection {
  private static final System.Logger LOG = AsyncLogger.of(FailoverConnection.class);

  /** A fifth of a short lease is too little for a slow link. */
  private static final int RENEWAL_MILLIS_MIN = 700;

  /** One attempt of a call. */
  @FunctionalInterface
  interface Call<T> {
    CompletableFuture<T> start(ClientTransport transport, int timeoutMillis);
  }

  /** Fails over once calls of one kind have had no response for too long. */
  private final class FailureDetector {
    private final long limitNanos;
    private long aliveNanos = threads.nanos();
    private boolean isFailing;
    private long failingSinceNanos;

    FailureDetector(int limitMillis) {
      this.limitNanos = TimeUnit.MILLISECONDS.toNanos(limitMillis);
    }

    void reset() {
      aliveNanos = threads.nanos();
      isFailing = false;
    }

    void failed(long sentNanos) {
      long sinceNanos = sentNanos - aliveNanos > 0 ? sentNanos : aliveNanos;
      if (!isFailing || sinceNanos - failingSinceNanos < 0) {
        isFailing = true;
        failingSinceNanos = sinceNanos;
      }
      if (!isClosed && threads.nanos() - failingSinceNanos >= limitNanos) {
        calls.reset();
        renewals.reset();
        transport.failOver();
      }
    }
  }

  private final ClientTransport transport;
  private final ApplicationThreads threads;
  private final EventLoop loop;
  private final int timeoutMillis;
  private final int renewalTimeoutMillis;
  private final FailureDetector calls;
  private final FailureDetector renewals;
  private final Outage outage = new Outage();

  /** Until the first response, the code that connects the client reports its failures. */
  private boolean hasConnected;

  private Runnable onClusterChange = () -> {};
  private boolean isClosed;
  private volatile @Nullable RuntimeException stopCause;

  FailoverConnection(
      ClientTransport transport,
      ApplicationThreads threads,
      EventLoop loop,
      RemoteSettings settings) {
    this.transport = transport;
    this.threads = threads;
    this.loop = loop;
    this.timeoutMillis = settings.requestTimeoutMillis();
    this.renewalTimeoutMillis = Math.max(settings.leaseSeconds() * 1000 / 5, RENEWAL_MILLIS_MIN);
    this.calls = new FailureDetector(timeoutMillis / 4);
    this.renewals = new FailureDetector(renewalTimeoutMillis);
  }

  void onClusterChange(Runnable action) {
    onClusterChange = action;
  }

  int timeoutMillis() {
    return timeoutMillis;
  }

  /** Returns the timeout of a call that can be resent, which leaves time to try another server. */
  int attemptMillis() {
    return timeoutMillis / 2;
  }

  Deadline deadline(int millis) {
    return Deadline.after(threads, Duration.ofMillis(millis));
  }

  static int remainingMillis(Deadline deadline) {
    return (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline.remainingNanos()));
  }

  /** Makes one attempt. It fails like the transport, or as closed. */
  <T> CompletableFuture<T> attempt(Call<T> call, int millis) {
    return attempt(call, millis, calls);
  }

  private <T> CompletableFuture<T> attempt(Call<T> call, int millis, FailureDetector detector) {
    if (isClosed) {
      return CompletableFuture.failedFuture(closed());
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    long sentNanos = threads.nanos();
    loop.when(
        call.start(transport, millis),
        response -> {
          succeeded(detector);
          result.complete(response);
        },
        failure -> {
          failed(failure, sentNanos, detector);
          result.completeExceptionally(failure);
        });
    return result;
  }

  /** Makes one attempt of a call that renews a lease, with a timeout of a fifth of the TTL. */
  <T> CompletableFuture<T> attemptRenewal(Call<T> call) {
    return attempt(call, Math.min(renewalTimeoutMillis, timeoutMillis), renewals);
  }

  ClientTransport.WatchStream watch(WatchReceiver receiver) {
    return transport.watch(receiver);
  }

  /** Records that the server has accepted a watcher. */
  void watchCreated() {
    succeeded(calls);
  }

  private void succeeded(FailureDetector detector) {
    detector.reset();
    outage.end();
    hasConnected = true;
  }

  void watchFailed(RuntimeException failure) {
    failed(failure, threads.nanos(), calls);
  }

  private void failed(RuntimeException failure, long sentNanos, FailureDetector detector) {
    Kind kind = kind(failure);
    boolean isRetried =
        kind != null || (failure instanceof KvException e && e.error() == KvError.AUTH_FAILED);
    if (isRetried && hasConnected && !isClosed && outage.failed(threads.nanos())) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the client cannot use the cluster: " + failure.getMessage());
    }
    if (kind == Kind.NOT_SENT || kind == Kind.UNKNOWN) {
      detector.failed(sentNanos);
      return;
    }
    detector.reset();
    if (kind == Kind.CLUSTER_CHANGED) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the cluster was restored or replaced, so listeners receive a gap: "
              + failure.getMessage());
      onClusterChange.run();
    }
  }

  /** Repeats a call whose effect does not matter if it fails, such as a read. */
  <T> CompletableFuture<T> retry(Call<T> call, Deadline deadline) {
    return new Retry<>(call, deadline, false).start();
  }

  /** Repeats an idempotent write, and reports if a failed attempt may have been applied. */
  <T> CompletableFuture<T> retryWrite(Call<T> call, Deadline deadline) {
    return new Retry<>(call, deadline, true).start();
  }

  private final class Retry<T> {
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final Call<T> call;
    private final Deadline deadline;
    private final boolean isWrite;
    private boolean isAmbiguous;
    private int attempts;

    Retry(Call<T> call, Deadline deadline, boolean isWrite) {
      this.call = call;
      this.deadline = deadline;
      this.isWrite = isWrite;
    }

    CompletableFuture<T> start() {
      send();
      return result;
    }

    private void send() {
      int millis = Math.min(remainingMillis(deadline), attemptMillis());
      loop.when(attempt(call, millis), result::complete, this::failed);
    }

    private void failed(RuntimeException failure) {
      isAmbiguous |= isWrite && isAmbiguous(failure);
      Kind kind = kind(failure);
      if (kind == null || kind == Kind.UNIMPLEMENTED) {
        fail(failure);
      } else {
        loop.backOff(attempts++, () -> resend(failure));
      }
    }

    private void resend(RuntimeException lastFailure) {
      if (deadline.hasExpired()) {
        fail(lastFailure);
      } else {
        send();
      }
    }

    private void fail(RuntimeException failure) {
      result.completeExceptionally(
          isAmbiguous && !(failure instanceof KvException) ? unknown(failure) : rejected(failure));
    }
  }

  static @Nullable Kind kind(RuntimeException failure) {
    return failure instanceof TransportException failed ? failed.kind() : null;
  }

  /** Returns whether the request of a failed attempt may take effect. */
  static boolean isAmbiguous(RuntimeException failure) {
    return kind(failure) == Kind.UNKNOWN || kind(failure) == Kind.CLUSTER_CHANGED;
  }

  /** Converts the failure of a request that had no effect to an exception of the backend. */
  static RuntimeException rejected(RuntimeException failure) {
    if (!(failure instanceof TransportException failed)) {
      return failure;
    }
    RejectedException.Reason reason =
        switch (failed.kind()) {
          case NOT_SENT, UNKNOWN, CLUSTER_CHANGED -> RejectedException.Reason.UNAVAILABLE;
          case OVERLOADED -> RejectedException.Reason.OVERLOADED;
          case UNIMPLEMENTED -> RejectedException.Reason.UNSUPPORTED;
        };
    return new RejectedException(reason, String.valueOf(failed.getMessage()), failed);
  }

  static UnknownOutcomeException unknown(RuntimeException failure) {
    return new UnknownOutcomeException(
        "the write may or may not have been applied; read the state to find out: "
            + failure.getMessage(),
        failure);
  }

  /** Returns the exception for calls after {@link #close}. Thread-safe. */
  RejectedException closed() {
    RuntimeException cause = stopCause;
    return new RejectedException(
        RejectedException.Reason.CLOSED,
        cause == null ? "the client is closed" : "the client has stopped: " + cause.getMessage(),
        cause);
  }

  /** Records why the client is about to close itself. Thread-safe. */
  void setStopCause(RuntimeException cause) {
    stopCause = cause;
  }

  /** Rejects further calls. Those in flight continue until the transport is closed. */
  void close() {
    isClosed = true;
  }
}
