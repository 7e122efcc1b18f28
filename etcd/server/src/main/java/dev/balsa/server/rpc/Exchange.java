package dev.balsa.server.rpc;

import dev.balsa.kv.requests.KvException;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.files.CorruptFileException;
import dev.balsa.log.files.DeletedFileException;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestLifecycle;
import dev.balsa.node.RequestLifecycle.Outcome;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.error.ApiException;
import dev.balsa.server.limits.ClientAccount;
import dev.balsa.server.memory.MemoryAccount;
import io.netty.util.concurrent.EventExecutor;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One client request and its completion, independent of the protocol. Any thread may complete it,
 * and only the first completion takes effect. The outcome reported for a write depends on how far
 * the write has progressed ({@link RequestLifecycle}), not on the type of error.
 */
public abstract class Exchange {
  private static final System.Logger LOG = AsyncLogger.of(Exchange.class);

  /** How long a read that is past its timeout may go without progress. */
  private static final int PROGRESS_MILLIS = 5_000;

  protected final RequestLifecycle lifecycle;
  private final @Nullable Exchange delegate;
  private final ClientAccount client;
  private final MemoryAccount memory;
  private final EventExecutor executor;

  /** Removes the task that this request has queued in a {@link WorkerPool}, if there is one. */
  volatile @Nullable Runnable queued;

  private volatile boolean hasProgressed;
  private volatile boolean isSending;

  protected Exchange(ClientAccount client, MemoryAccount memory, EventExecutor executor) {
    this.lifecycle = new RequestLifecycle();
    this.delegate = null;
    this.client = client;
    this.memory = memory;
    this.executor = executor;
  }

  /** Wraps a request and shares its lifecycle. */
  protected Exchange(Exchange delegate) {
    this.lifecycle = delegate.lifecycle;
    this.delegate = delegate;
    this.client = delegate.client;
    this.memory = delegate.memory;
    this.executor = delegate.executor;
  }

  /** Returns the client's account. */
  public final ClientAccount client() {
    return client;
  }

  /** Returns the memory account of the connection, which is closed with the connection. */
  public final MemoryAccount memory() {
    return memory;
  }

  /** Returns the connection's event loop, which must never be blocked. */
  public final EventExecutor executor() {
    return executor;
  }

  /** See {@link RequestLifecycle#isOpen}. */
  public final boolean isOpen() {
    return lifecycle.isOpen();
  }

  /** See {@link RequestLifecycle#propose}. */
  public final boolean propose() {
    return lifecycle.propose();
  }

  /** See {@link RequestLifecycle#applied}. */
  public final void applied() {
    lifecycle.applied();
  }

  /**
   * Records that a read for this request is making progress, and returns whether it should stop
   * because the request has completed.
   */
  public final boolean pollCanceled() {
    if (!hasProgressed) {
      hasProgressed = true;
    }
    return delegate != null ? delegate.pollCanceled() : !isOpen();
  }

  /** Ends a timeout that {@link #expire} has postponed, because the response is being sent. */
  final void markSending() {
    isSending = true;
    if (delegate != null) {
      delegate.markSending();
    }
  }

  /**
   * Fails the request with a timeout. A read may continue for as long as it makes progress, because
   * its duration depends on the size of the store.
   */
  public final void expire() {
    if (isSending) {
      return;
    }
    if (hasProgressed) {
      hasProgressed = false;
      var unused = executor.schedule(this::expire, PROGRESS_MILLIS, TimeUnit.MILLISECONDS);
    } else {
      respond(ApiError.timedOut());
    }
  }

  /**
   * Fails the request because the server cannot continue with it. After {@link #propose}, the
   * client receives an unknown outcome instead of this error.
   */
  public final void respond(ApiError error) {
    end(error, lifecycle.abort());
  }

  /**
   * Fails a request that the state machine or the node has rejected, and that therefore had no
   * effect. The client receives this error even after {@link #propose}.
   */
  public final void reject(ApiError error) {
    end(error, lifecycle.complete() ? Outcome.NOT_DONE : null);
  }

  /** Fails the request with a failure reported by the node. */
  public final void fail(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof NotDone notDone && notDone.reason() == NotDone.Reason.OVERLOADED) {
      client.overloaded(String.valueOf(notDone.getMessage()));
    }
    end(errorOf(failure), lifecycle.fail(failure));
  }

  /**
   * Runs a step on the current thread, unless the request has completed. If the step throws, the
   * request fails; a {@link KvException} or an {@link ApiException} determines the error.
   */
  public final void run(Runnable step) {
    if (!isOpen()) {
      return;
    }
    try {
      step.run();
    } catch (KvException | ApiException | CorruptFileException | DeletedFileException rejected) {
      fail(rejected);
    } catch (RuntimeException failure) {
      if (isOpen()) {
        LOG.log(Level.ERROR, "a client request failed", failure);
        fail(failure);
      }
    }
  }

  /**
   * Passes the result of a future to {@code then} on the event loop, as if by {@link #run}. If the
   * future fails, the request fails.
   */
  public final <T> void when(CompletableFuture<T> future, Consumer<T> then) {
    future.whenCompleteAsync((result, failure) -> resume(result, failure, then), executor());
  }

  /**
   * Like {@link #when}, but takes the result of a completed future and runs on the current thread.
   */
  public final <T> void resume(T result, @Nullable Throwable failure, Consumer<T> then) {
    if (failure == null) {
      run(() -> then.accept(result));
    } else {
      fail(failure);
    }
  }

  /** Drops the queued task of a request that has completed, and the memory that it retains. */
  final void dequeue() {
    Runnable remove = queued;
    if (remove != null) {
      queued = null;
      remove.run();
    }
  }

  protected ApiError errorOf(Throwable failure) {
    return ApiError.of(failure);
  }

  private void end(ApiError error, @Nullable Outcome outcome) {
    if (outcome != null) {
      sendError(error, outcome);
    }
  }

  /** Sends an error to the client. Called at most once, from any thread. */
  protected abstract void sendError(ApiError error, Outcome outcome);

  /** Ensures that a long-running request is canceled when its connection closes. */
  public abstract void cancelOnDisconnect();
}
