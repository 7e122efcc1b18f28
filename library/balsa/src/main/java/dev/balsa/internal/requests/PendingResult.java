package dev.balsa.internal.requests;

import dev.balsa.internal.backend.ErrorContext;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.NonBlocking;
import dev.balsa.kv.requests.Request;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An unsent request, and a function that maps its response. {@link #await} and {@link #async} send
 * the request.
 *
 * @param <A> the response type
 * @param <T> the mapped result type
 */
public final class PendingResult<A extends @Nullable Object, T extends @Nullable Object>
    implements Steps<T> {
  /** Sends a request; see {@link dev.balsa.internal.backend.Backend#write}. */
  interface Source<A extends @Nullable Object> {
    CompletableFuture<A> send(BooleanSupplier isWithdrawn);

    default CompletableFuture<A> send() {
      return send(() -> false);
    }
  }

  private final Source<A> request;
  private final Function<A, T> mapper;
  private final BlockingCall blockingCall;
  private final Runnable precondition;
  private final Consumer<CompletableFuture<?>> onAsync;

  public PendingResult(
      Supplier<CompletableFuture<A>> request, Function<A, T> meaning, BlockingCall blockingCall) {
    this(_ -> request.get(), meaning, blockingCall, () -> {}, response -> {});
  }

  /**
   * Creates a request with a precondition, which throws to reject a call of the application. {@link
   * #send} skips it.
   *
   * @param onAsync receives each response future for which closing the instance must wait
   */
  PendingResult(
      Source<A> request,
      Function<A, T> meaning,
      BlockingCall blockingCall,
      Runnable precondition,
      Consumer<CompletableFuture<?>> onAsync) {
    this.onAsync = onAsync;
    this.precondition = precondition;
    this.request = request;
    this.mapper = meaning;
    this.blockingCall = blockingCall;
  }

  /** Returns the same request with an additional mapping of its result. */
  @Override
  public <U extends @Nullable Object> PendingResult<A, U> as(Function<T, U> next) {
    return new PendingResult<>(
        request,
        response -> next.apply(mapper.apply(response)),
        blockingCall,
        precondition,
        onAsync);
  }

  /** Returns the same request, whose errors name the keys of the given one. */
  public PendingResult<A, T> about(Request keys) {
    return about(() -> ErrorContext.of(keys));
  }

  /** Returns the same request, whose error messages end with the given text. */
  public PendingResult<A, T> about(Supplier<String> subject) {
    return new PendingResult<>(request, mapper, blockingCall.about(subject), precondition, onAsync);
  }

  /** Sends the request and waits. The mapping runs on the calling thread. */
  @Override
  public T await() {
    NonBlocking.check();
    precondition.run();
    blockingCall.checkInterrupt();
    return mapper.apply(blockingCall.join(request.send()));
  }

  /** Like {@link #await}, for a response that must not be lost to an interrupt or a close. */
  public T awaitUninterruptibly() {
    NonBlocking.check();
    precondition.run();
    CompletableFuture<A> response = request.send();
    onAsync.accept(response);
    return mapper.apply(blockingCall.joinUninterruptibly(response));
  }

  /**
   * Sends the request. The future completes on a node thread, so it must not be exposed to
   * applications.
   */
  public CompletableFuture<T> send() {
    return converted(request.send()).thenApply(mapper);
  }

  /**
   * Sends the request. The mapping and the caller's callbacks run on {@link
   * ApplicationThreads#completions}.
   */
  public CompletableFuture<T> async() {
    precondition.run();
    try {
      CompletableFuture<A> sent = request.send();
      CompletableFuture<A> response = converted(sent);
      onAsync.accept(response);
      ApplicationThreads threads = blockingCall.threads();
      return blockingCall.cancelable(sent, threads.after(response, mapper, threads.completions()));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(Failures.convert(e));
    }
  }

  @Override
  public CompletableFuture<T> start(Sender sender) {
    boolean isWrite = blockingCall.kind() == BlockingCall.Kind.WRITE;
    CompletableFuture<A> response = converted(isWrite ? sender.send(request) : request.send());
    ApplicationThreads threads = blockingCall.threads();
    // Even if the response is there: a caller that sent each write itself would batch far fewer.
    return threads.after(response, mapper, threads.steps());
  }

  /** Returns the same request, which is sent in its turn among the writes of a key. */
  PendingResult<A, T> in(WriteOrder.Turn turn) {
    Source<A> inTurn = _ -> turn.run(() -> turn.send(request));
    return new PendingResult<>(inTurn, mapper, blockingCall, precondition, onAsync);
  }

  private CompletableFuture<A> converted(CompletableFuture<A> response) {
    Thread caller = Thread.currentThread();
    return response.exceptionallyCompose(failure ->
        CompletableFuture.failedFuture(
            blockingCall
                .failures()
                .record(caller, Failures.convert(failure, blockingCall.subject().get()))));
  }
}
