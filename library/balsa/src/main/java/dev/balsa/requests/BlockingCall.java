package dev.balsa.requests;

import dev.balsa.member.ProgramThreads;
import dev.balsa.member.Uninterruptibly;
import dev.balsa.node.RequestException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Lets calling threads wait for answers.
 *
 * @param longestMillis the longest time for one answer
 */
public record BlockingCall(ProgramThreads threads, long longestMillis) {
  /** The answer, or the exception the request ended with. */
  public <A> A join(CompletableFuture<A> answer) {
    return result(answer, () -> hasEnded(answer));
  }

  /** The same, but an interrupt only leaves the thread's flag set. */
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
            "no answer within "
                + longestMillis
                + " ms; read the state to learn whether it happened");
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
          "interrupted while waiting for the answer; read the state to learn whether it happened");
    }
  }
}
