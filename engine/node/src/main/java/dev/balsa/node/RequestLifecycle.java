package dev.balsa.node;

import dev.balsa.log.Completions;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the progress of a client request, which determines what the server may still do and
 * report. Independent of the protocol.
 *
 * <pre>
 *   WAITING ──propose()──► PROPOSED ──applied()──► APPLIED
 *      │                      │                       │
 *      └──────────────────────┴───────────────────────┴──complete(), fail(), abort()──► COMPLETED
 * </pre>
 *
 * <p>This enforces two rules. Once a command may have been proposed, only the node (with {@link
 * RequestException.NotDone}) or the state machine (with its result) can report that it was not
 * done. Once the client has received a response, no part of its request starts.
 *
 * <p>Thread-safe. All methods are atomic and nonblocking.
 */
public final class RequestLifecycle {
  /** The outcome of a request, as reported to the client. */
  public enum Outcome {
    /** The request had no effect and never will, so it is safe to retry. */
    NOT_DONE,
    /** The request may have taken effect, or still may. Read the state to find out. */
    UNKNOWN,
    /** The request was applied, but its result could not be returned. */
    DONE
  }

  private enum Stage {
    WAITING,
    PROPOSED,
    APPLIED,
    COMPLETED
  }

  private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.WAITING);

  /** Creates the lifecycle of a newly received request. */
  public RequestLifecycle() {}

  /** Returns whether the client is still waiting for a response. */
  public boolean isOpen() {
    return stage.get() != Stage.COMPLETED;
  }

  /**
   * Marks the request as proposed. Must be called once before any step that may change state.
   *
   * @return whether to continue; false if the client has already received a response
   */
  public boolean propose() {
    return stage.compareAndSet(Stage.WAITING, Stage.PROPOSED);
  }

  /** Records that the state machine accepted the command. Later errors affect only the response. */
  public void applied() {
    stage.compareAndSet(Stage.PROPOSED, Stage.APPLIED);
  }

  /**
   * Completes the request with the result of the node or the state machine.
   *
   * @return whether to send the result; false if the client has already received a response
   */
  public boolean complete() {
    return stage.getAndSet(Stage.COMPLETED) != Stage.COMPLETED;
  }

  /**
   * Completes the request with a failure from the node.
   *
   * @param failure the exception with which the node's future completed
   * @return the outcome to report, or null if the client has already received a response
   */
  public @Nullable Outcome fail(Throwable failure) {
    Throwable cause = Completions.cause(failure);
    if (cause instanceof RequestException.NotDone) {
      return complete() ? Outcome.NOT_DONE : null;
    }
    return abort();
  }

  /**
   * Aborts the request because the server rejected it, it timed out, or the client disconnected.
   *
   * @return the outcome to report, or null if the client has already received a response
   */
  public @Nullable Outcome abort() {
    return switch (stage.getAndSet(Stage.COMPLETED)) {
      case WAITING -> Outcome.NOT_DONE;
      case PROPOSED -> Outcome.UNKNOWN;
      case APPLIED -> Outcome.DONE;
      case COMPLETED -> null;
    };
  }
}
