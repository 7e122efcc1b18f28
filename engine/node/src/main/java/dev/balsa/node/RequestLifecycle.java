package dev.balsa.node;

import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * How far a request of a client has come, and so what the port that took it may still do and say.
 * For ports of any protocol.
 *
 * <pre>
 *   WAITING ──propose()──► PROPOSED ──applied()──► APPLIED
 *      │                      │                       │
 *      └──────────────────────┴───────────────────────┴──answer(), fail(), giveUp()──► ANSWERED
 * </pre>
 *
 * <p>Two rules follow. Once a command may have been proposed, the port cannot say that it was not
 * done; only the node can, with {@link RequestException.NotDone}, or the state machine, with its
 * answer. And once the client was answered, no part of its request begins.
 *
 * <p>Safe for use by many threads. Every method is one atomic step and returns at once.
 */
public final class RequestLifecycle {
  /** What a client may conclude when its request ends. */
  public enum Outcome {
    /** The request changed nothing and never will; it is safe to send it again. */
    NOT_DONE,
    /** The request may have changed something, or still may; only reading the state can tell. */
    UNKNOWN,
    /** The request was applied, although its result could not be given. */
    DONE
  }

  private enum Stage {
    WAITING,
    PROPOSED,
    APPLIED,
    ANSWERED
  }

  private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.WAITING);

  /** A request that has arrived. */
  public RequestLifecycle() {}

  /** Whether the client still waits. If not, further work for the request is useless. */
  public boolean isOpen() {
    return stage.get() != Stage.ANSWERED;
  }

  /**
   * Must be called once before any step that may change something, such as a proposal.
   *
   * @return whether to continue; if not, the client was told that nothing happened
   */
  public boolean propose() {
    return stage.compareAndSet(Stage.WAITING, Stage.PROPOSED);
  }

  /**
   * The node has applied the command, and the state machine accepted it. Later errors concern only
   * the answer.
   */
  public void applied() {
    stage.compareAndSet(Stage.PROPOSED, Stage.APPLIED);
  }

  /**
   * Ends the request with the result of the node or the state machine.
   *
   * @return whether to send the result; if not, the client already has another answer
   */
  public boolean answer() {
    return stage.getAndSet(Stage.ANSWERED) != Stage.ANSWERED;
  }

  /**
   * Ends the request because the node failed.
   *
   * @param failure the exception of its future
   * @return what to tell the client; null if it already has an answer
   */
  public @Nullable Outcome fail(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof RequestException.NotDone) {
      return answer() ? Outcome.NOT_DONE : null;
    }
    return giveUp();
  }

  /**
   * Ends the request because the port refuses it, its time is over, or the client is gone.
   *
   * @return what to tell the client; null if it already has an answer
   */
  public @Nullable Outcome giveUp() {
    return switch (stage.getAndSet(Stage.ANSWERED)) {
      case WAITING -> Outcome.NOT_DONE;
      case PROPOSED -> Outcome.UNKNOWN;
      case APPLIED -> Outcome.DONE;
      case ANSWERED -> null;
    };
  }
}
