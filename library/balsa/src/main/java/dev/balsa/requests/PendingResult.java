package dev.balsa.requests;

import dev.balsa.member.ProgramThreads;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A request that has not been sent yet, and the meaning of its answer. Sent now by {@link #await},
 * or by {@link #later}.
 *
 * @param <A> the answer
 * @param <T> its meaning
 */
public final class PendingResult<A, T extends @Nullable Object> {
  private final Supplier<CompletableFuture<A>> request;
  private final Function<A, T> meaning;
  private final BlockingCall blockingCall;

  public PendingResult(
      Supplier<CompletableFuture<A>> request, Function<A, T> meaning, BlockingCall blockingCall) {
    this.request = request;
    this.meaning = meaning;
    this.blockingCall = blockingCall;
  }

  /** The same request with another meaning. */
  public <U extends @Nullable Object> PendingResult<A, U> as(Function<T, U> next) {
    return new PendingResult<>(request, answer -> next.apply(meaning.apply(answer)), blockingCall);
  }

  /** Makes the request and waits; the meaning is found out on the calling thread. */
  public T await() {
    return meaning.apply(blockingCall.join(request.get()));
  }

  /** As {@link #await}, for an answer that an interrupt must not lose. */
  public T awaitUninterruptibly() {
    return meaning.apply(blockingCall.joinUninterruptibly(request.get()));
  }

  /** Sends the request. The future ends on a thread of the node, so programs never get it. */
  public CompletableFuture<T> send() {
    return request.get().thenApply(meaning);
  }

  /**
   * Sends the request; the meaning and the caller's callbacks run on {@link
   * ProgramThreads#callbacks}.
   */
  public CompletableFuture<T> later() {
    try {
      return blockingCall.threads().after(request.get(), meaning);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
