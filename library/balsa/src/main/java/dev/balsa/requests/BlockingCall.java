package dev.balsa.requests;

import dev.balsa.member.ProgramThreads;
import dev.balsa.member.Uninterruptibly;
import dev.balsa.node.RequestException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Blocks the calling thread until a response arrives.
 *
 * @param longestMillis the maximum time to wait for one response
 */
public record BlockingCall(ProgramThreads threads, long longestMillis) {
  /** Returns the response, or throws the exception with which the request failed. */
  public <A> A join(CompletableFuture<A> answer) {
    return result(answer, () -> hasEnded(answer));
  }

  /** Like {@link #join}, but keeps waiting after an interrupt and restores the interrupt status. */
  <A> A joinUninterruptibly(CompletableFuture<A> answer) {
    return result(answer, () -> Uninterruptibly.await(() -> hasEnded(answer)));
  }

  private boolean hasEnded(CompletableFuture<?> answer) throws InterruptedException {
    return threads.await(answer, TimeUnit.MILLISECONDS.toNanos(longestMillis));
  }

  private <A> A result(CompletableFuture<A> answer, Uninterruptibly.Wait wait) {
    try {
      if (!wait.run()) {
        throw new RequestException.Unknown(
            "no response within "
                + longestMillis
                + " ms; read the state to find out whether the request was applied");
      }
      return answer.join();
    } catch (CompletionException e) {
      Throwable cause = e.getCause();
      if (cause instanceof Error error) {
        throw error;
      }
      throw cause instanceof RuntimeException exception ? exception : new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RequestException.Unknown(
          "interrupted while waiting for the response; read the state to find out "
              + "whether the request was applied");
    }
  }
}
