package dev.balsa.member;

import dev.balsa.node.NanoClock;
import dev.balsa.node.sessions.SessionTicker;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads of the program around a member: how its calls wait, where its callbacks run, and
 * which clock they read. In production these are real threads and real time; a test kit brings
 * those of a simulation. Safe for use by many threads.
 */
public interface ProgramThreads extends NanoClock {
  /*
   * The node's futures end on its own threads, whether well or not, and so do functions that a
   * program chains to them. One that takes long would hold up the state machine, and one that waits
   * for another answer would wait for itself. So a program never gets such a future, but one that
   * ends on a thread of this executor. There is a thread for each answer: one that blocks for ever
   * holds up no other.
   *
   * CompletableFuture.thenApplyAsync is not enough, because it passes a failure on at once, on the
   * thread that ends the source.
   */

  /**
   * Waits until a future has ended, well or not.
   *
   * @param nanos how long at most
   * @return whether it has ended
   */
  boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException;

  /** The wall clock, in milliseconds. It may jump, and goes on while the machine is suspended. */
  long wallMillis();

  /** A random number of 63 bits, above 0. */
  long randomId();

  /** Runs each task on a thread of its own, which may block. */
  Executor callbacks();

  /** Starts a thread that may block. It does not keep the program alive. */
  Thread start(String name, Runnable task);

  /** A future for the program, which may wait for it in any way. */
  <T extends @Nullable Object> CompletableFuture<T> future();

  /** Runs a short task again and again, on a thread with this name. */
  SessionTicker ticker(String name, int pauseMillis);

  /**
   * The meaning of an answer, computed and handed on by a thread of {@link #callbacks}.
   *
   * @param meaning may throw; the future fails with that
   * @return ends as the answer does, and fails with the same exception
   */
  default <A extends @Nullable Object, T extends @Nullable Object> CompletableFuture<T> after(
      CompletableFuture<A> answer, Function<A, T> meaning) {
    CompletableFuture<T> handedOn = future();
    var unused =
        answer.whenCompleteAsync(
            (result, failure) -> {
              if (failure != null) {
                handedOn.completeExceptionally(cause(failure));
                return;
              }
              try {
                handedOn.complete(meaning.apply(result));
              } catch (Throwable thrown) {
                handedOn.completeExceptionally(thrown);
              }
            },
            callbacks());
    return handedOn;
  }

  /** Runs a task that takes several requests on a thread of {@link #callbacks}. */
  default <T extends @Nullable Object> CompletableFuture<T> run(Supplier<T> work) {
    return after(CompletableFuture.completedFuture(true), begin -> work.get());
  }

  /** The cause of a failed future, without its wrappers. */
  private static Throwable cause(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause == null ? failure : cause;
  }
}
