package dev.balsa.node.sessions;

import dev.balsa.core.Bytes;
import dev.balsa.log.Completions;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.NotDone.Reason;
import dev.balsa.node.RequestException.Unknown;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A pending command of a {@link ClientSession}. Guarded by the session's lock. */
final class SessionCall extends CompletableFuture<Bytes> {
  final Bytes command;
  final long deadlineNanos;
  final Consumer<Bytes> onSend;

  /** The sequence number within the session, or 0 before the first attempt. */
  long number;

  /** True once the call has completed. Later responses are ignored. */
  boolean completed;

  /** How often the call was out of order, less the earlier calls whose rejection explains that. */
  int reorderings;

  private int attempts;
  private int inFlight;
  private long responsesBefore;
  private boolean ambiguous;
  private boolean resultDiscarded;
  private NotDone rejected =
      new NotDone(Reason.NO_LEADER, "timed out opening a session; it is safe to retry");

  SessionCall(Bytes command, long deadlineNanos, Consumer<Bytes> onSend) {
    this.command = command;
    this.deadlineNanos = deadlineNanos;
    this.onSend = onSend;
  }

  /**
   * Records an attempt.
   *
   * @param responses the number of responses that the session has received so far
   */
  void sent(long responses) {
    attempts++;
    inFlight++;
    responsesBefore = responses;
  }

  /** Records that an attempt has completed. */
  void attemptCompleted() {
    inFlight--;
  }

  /** Returns whether an attempt is in flight. */
  boolean isInFlight() {
    return inFlight > 0;
  }

  /** Returns the number of attempts in this session. */
  int attempts() {
    return attempts;
  }

  /**
   * Returns whether the call may be resent without delay: after the first attempt, or if another
   * call has since received a response.
   */
  boolean mayResendImmediately(long responses) {
    return attempts <= 1 || responsesSinceSent(responses) > 0;
  }

  /** Returns how many of the session's responses have arrived since the last attempt. */
  long responsesSinceSent(long responses) {
    return responses - responsesBefore;
  }

  /** Returns whether an attempt without a response may have been applied. */
  boolean isAmbiguous() {
    return ambiguous;
  }

  /** Returns whether the command was applied and a resend cannot obtain its result. */
  boolean isResultDiscarded() {
    return resultDiscarded;
  }

  /** Resets the call for a new session. */
  void restart() {
    number = 0;
    attempts = 0;
    reorderings = 0;
  }

  /** Records that the last attempt was definitely not applied. */
  void rejected(NotDone reason) {
    rejected = reason;
  }

  /** Records that the cluster rejected the last attempt. */
  void rejected(SessionResult.Reason reason, long session, SessionLimits limits) {
    switch (reason) {
      case EXPIRED -> rejected = expired(session, limits);
      case ACKNOWLEDGED -> {
        ambiguous = true;
        rejected = new NotDone(Reason.STOPPED, "the client has already abandoned this command");
      }
      case RESULT_DISCARDED -> {
        ambiguous = true;
        resultDiscarded = true;
      }
      case OUT_OF_ORDER -> {
        reorderings++;
        rejected = outOfOrder();
      }
      case TOO_MANY_RESULTS, TOO_MANY_BYTES, TOO_MANY_SESSIONS -> rejected = full(reason);
    }
  }

  /** Records that the last attempt failed without a response from the cluster. */
  void failed(@Nullable Throwable failure) {
    NotDone reason = notDone(failure);
    if (reason == null) {
      ambiguous = true;
    } else {
      rejected = reason;
    }
  }

  /** Returns the failure if the command was definitely not applied, or null otherwise. */
  static @Nullable NotDone notDone(@Nullable Throwable failure) {
    Throwable cause = failure == null ? null : Completions.cause(failure);
    return cause instanceof NotDone notDone ? notDone : null;
  }

  /** Returns whether the last rejection rules out a retry. */
  boolean isUnretryable() {
    return switch (rejected.reason()) {
      case TOO_LARGE, REJECTED, OLDER_MEMBER, STOPPED, NOT_LEADER, MEMBER_DISK_FULL -> true;
      // The disk may stay full for a long time, so fail immediately if the outcome is known.
      case NO_SPACE -> !ambiguous;
      case NO_LEADER, LOST, OVERLOADED, SESSION_EXPIRED -> false;
    };
  }

  /** Fails the call. */
  void fail() {
    if (resultDiscarded) {
      completeExceptionally(
          new Unknown(
              "the command was applied, but its response was lost, and the session had no room to"
                  + " store the result; do not repeat the command"));
      return;
    }
    completeExceptionally(
        ambiguous
            ? new Unknown(
                "the command was sent "
                    + (attempts == 1 ? "once" : attempts + " times")
                    + " without a conclusive response; it was applied at most "
                    + "once, so read the state to check")
            : rejected);
  }

  private static NotDone expired(long session, SessionLimits limits) {
    return new NotDone(
        Reason.SESSION_EXPIRED,
        "session "
            + session
            + " has expired: it was idle for "
            + limits.timeoutMillis()
            + " ms or was evicted; it is safe to retry");
  }

  private static NotDone outOfOrder() {
    return new NotDone(
        Reason.LOST,
        "an earlier command in the session was lost, and the request timed out before "
            + "both could be applied; it is safe to retry");
  }

  static NotDone withoutSessions() {
    return new NotDone(
        Reason.STOPPED,
        "this cluster does not support sessions; wrap the state machine of every "
            + "member in dev.balsa.node.sessions.Sessions");
  }

  static NotDone overloaded(long bytes) {
    return new NotDone(
        Reason.OVERLOADED,
        "too many pending commands: " + bytes + " bytes are pending in the session; retry later");
  }

  private static NotDone full(SessionResult.Reason reason) {
    return new NotDone(
        Reason.OVERLOADED,
        "the unacknowledged session results exceed the "
            + (reason == SessionResult.Reason.TOO_MANY_BYTES ? "size limit" : "count limit")
            + "; retry later");
  }

  /** Returns the decoded result, or null if there is none or it is not a session result. */
  static @Nullable SessionResult decoded(@Nullable Bytes result) {
    try {
      return result == null ? null : SessionResult.decode(result);
    } catch (IllegalArgumentException foreign) {
      return null;
    }
  }
}
