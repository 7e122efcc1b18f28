package dev.balsa.server.rpc;

import dev.balsa.kv.requests.KvException;
import dev.balsa.log.AsyncLogger;
import dev.balsa.node.RequestLifecycle;
import dev.balsa.node.RequestLifecycle.Outcome;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.error.ApiException;
import dev.balsa.server.limits.ClientAccount;
import io.netty.util.concurrent.EventExecutor;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request of a client and its end, in any protocol. The end may come from any thread, once;
 * later ones are dropped. The outcome that a client gets for its write depends on the progress of
 * the write ({@link RequestLifecycle}), not on the kind of error.
 */
public abstract class Exchange {
  private static final System.Logger LOG = AsyncLogger.of(Exchange.class);

  protected final RequestLifecycle lifecycle;
  private final ClientAccount client;
  private final EventExecutor executor;

  protected Exchange(ClientAccount client, EventExecutor executor) {
    this.lifecycle = new RequestLifecycle();
    this.client = client;
    this.executor = executor;
  }

  /** Another face of the same request: the two end together. */
  protected Exchange(Exchange same) {
    this.lifecycle = same.lifecycle;
    this.client = same.client;
    this.executor = same.executor;
  }

  /** The account of the client. */
  public final ClientAccount client() {
    return client;
  }

  /** The event loop of the connection. Nothing may block it. */
  public final EventExecutor executor() {
    return executor;
  }

  /** As {@link RequestLifecycle#isOpen}. */
  public final boolean isOpen() {
    return lifecycle.isOpen();
  }

  /** As {@link RequestLifecycle#propose}. */
  public final boolean propose() {
    return lifecycle.propose();
  }

  /** As {@link RequestLifecycle#applied}. */
  public final void applied() {
    lifecycle.applied();
  }

  /** Answers that no answer came in time. */
  public final void expire() {
    answer(ApiError.late());
  }

  /**
   * Ends the request because the port cannot go on with it. After {@link #propose} the client reads
   * of an unknown outcome instead of this error.
   */
  public final void answer(ApiError error) {
    end(error, lifecycle.giveUp());
  }

  /**
   * Ends the request with the verdict of the state machine or the node: it has no effect. The
   * client reads this error also after {@link #propose}.
   */
  public final void refuse(ApiError error) {
    end(error, lifecycle.answer() ? Outcome.NOT_DONE : null);
  }

  /** Ends the request because the node failed to do it. */
  public final void fail(Throwable failure) {
    end(errorOf(failure), lifecycle.fail(failure));
  }

  /**
   * Runs a step here and now, unless the request is over. An exception ends the request: a {@link
   * KvException} or an {@link ApiException} with its error.
   */
  public final void run(Runnable step) {
    if (!isOpen()) {
      return;
    }
    try {
      step.run();
    } catch (KvException | ApiException refused) {
      fail(refused);
    } catch (RuntimeException failure) {
      if (isOpen()) {
        LOG.log(Level.ERROR, "a request of a client failed", failure);
        fail(failure);
      }
    }
  }

  /**
   * Goes on with the result of a future, on the event loop and as by {@link #run}. If the future
   * fails, so does the request.
   */
  public final <T> void when(CompletableFuture<T> future, Consumer<T> then) {
    future.whenCompleteAsync((result, failure) -> resume(result, failure, then), executor());
  }

  /** As {@link #when}, for a future that has ended and on this thread. */
  public final <T> void resume(T result, @Nullable Throwable failure, Consumer<T> then) {
    if (failure == null) {
      run(() -> then.accept(result));
    } else {
      fail(failure);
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

  /** Called once at most, from any thread. */
  protected abstract void sendError(ApiError error, Outcome outcome);

  /** Makes sure that the request ends when its connection does; for requests that wait long. */
  public abstract void endWithConnection();
}
