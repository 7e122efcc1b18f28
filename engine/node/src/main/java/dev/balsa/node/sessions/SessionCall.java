package dev.balsa.node.sessions;

import dev.balsa.core.Bytes;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.NotDone.Reason;
import dev.balsa.node.RequestException.Unknown;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A command of a {@link ClientSession} until its answer. Guarded by the session's lock. */
final class SessionCall extends CompletableFuture<Bytes> {
  final Bytes command;
  final long deadlineNanos;
  final Consumer<Bytes> onSend;

  /** The number in the session; 0 before the first attempt. */
  long number;

  /** Whether it has ended; later answers are ignored. */
  boolean ended;

  private int attempts;
  private int underWay;
  private long answersBefore;
  private boolean ambiguous;
  private NotDone refused =
      new NotDone(Reason.NO_LEADER, "no session could be opened in time; it is safe to try again");

  SessionCall(Bytes command, long deadlineNanos, Consumer<Bytes> onSend) {
    this.command = command;
    this.deadlineNanos = deadlineNanos;
    this.onSend = onSend;
  }

  /**
   * The call is sent to the node.
   *
   * @param answers number of answered calls of the session until now
   */
  void sent(long answers) {
    attempts++;
    underWay++;
    answersBefore = answers;
  }

  /** The node has ended one of the attempts. */
  void back() {
    underWay--;
  }

  /** Whether an attempt has not ended yet. */
  boolean isUnderWay() {
    return underWay > 0;
  }

  /** Number of attempts in this session. */
  int attempts() {
    return attempts;
  }

  /**
   * Whether it may be sent again without a pause: after the first attempt, or if another call was
   * answered since.
   */
  boolean mayBeSentAtOnce(long answers) {
    return attempts <= 1 || answers > answersBefore;
  }

  /** Whether an attempt may have been applied although there was no answer. */
  boolean isAmbiguous() {
    return ambiguous;
  }

  /** Prepares the call for another session. */
  void restart() {
    number = 0;
    attempts = 0;
  }

  /** The last attempt was certainly not applied. */
  void refused(NotDone why) {
    refused = why;
  }

  /** The cluster refused the last attempt. */
  void refused(SessionAnswer.Reason why, long session, SessionLimits limits) {
    switch (why) {
      case EXPIRED -> refused = expired(session, limits);
      case ANSWERED -> {
        ambiguous = true;
        refused =
            new NotDone(
                Reason.STOPPED,
                "the cluster was told that the client no longer waits for the answer");
      }
      case OUT_OF_ORDER -> refused = outOfOrder();
      case TOO_MANY_RESULTS, TOO_MANY_BYTES -> refused = full(why);
    }
  }

  /** The last attempt failed without an answer of the cluster. */
  void failed(@Nullable Throwable failure) {
    NotDone why = notDone(failure);
    if (why == null) {
      ambiguous = true;
    } else {
      refused = why;
    }
  }

  /** The failure if the command was certainly not applied, else null. */
  static @Nullable NotDone notDone(@Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof NotDone notDone ? notDone : null;
  }

  /** Whether another attempt is useless. */
  boolean isHopeless() {
    return switch (refused.reason()) {
      case TOO_LARGE, REFUSED, OLDER_MEMBER, STOPPED, NOT_LEADER -> true;
      // It may take long until there is room again, so the call ends at once if its outcome is
      // known.
      case NO_SPACE -> !ambiguous;
      case NO_LEADER, LOST, OVERLOADED, SESSION_EXPIRED -> false;
    };
  }

  /** Ends the call without a result. */
  void end() {
    completeExceptionally(
        ambiguous
            ? new Unknown(
                "the command was sent "
                    + attempts
                    + " times and no answer tells whether it was applied, once, or not at all;"
                    + " read the state to learn which")
            : refused);
  }

  private static NotDone expired(long session, SessionLimits limits) {
    return new NotDone(
        Reason.SESSION_EXPIRED,
        "session "
            + session
            + " has expired: nothing of it came through for "
            + limits.timeoutMillis()
            + " ms, or it had to make room; it is safe to try again");
  }

  private static NotDone outOfOrder() {
    return new NotDone(
        Reason.LOST,
        "a command before it in the session was lost, and the time was over before both could be"
            + " applied; it is safe to try again");
  }

  static NotDone withoutSessions() {
    return new NotDone(
        Reason.STOPPED,
        "the state machines of this cluster have no sessions around them; start every member with"
            + " dev.balsa.node.sessions.Sessions around its state machine");
  }

  static NotDone overloaded(long bytes) {
    return new NotDone(
        Reason.OVERLOADED,
        "commands of "
            + bytes
            + " bytes wait in the session already; try again when some have been answered");
  }

  private static NotDone full(SessionAnswer.Reason why) {
    return new NotDone(
        Reason.OVERLOADED,
        "the results that sessions keep until they are acknowledged are "
            + (why == SessionAnswer.Reason.TOO_MANY_BYTES ? "too large" : "too many")
            + "; try again when some have been answered");
  }

  /** The decoded answer; null if there is none or it is not one of a session. */
  static @Nullable SessionAnswer decoded(@Nullable Bytes result) {
    try {
      return result == null ? null : SessionAnswer.decode(result);
    } catch (IllegalArgumentException foreign) {
      return null;
    }
  }
}
