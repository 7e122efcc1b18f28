package dev.balsa.node.sessions;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The numbered calls of a session that await a response. Decides which of them to resend. Guarded
 * by the lock of the {@link ClientSession}.
 */
final class SessionWindow {
  /*
   * The cluster applies a session's commands in order, so it rejects all commands after a lost one.
   * The client therefore resends everything from the first lost command, in order, including
   * commands still in flight (go-back-N). For a command that was already applied, the cluster just
   * repeats the result.
   *
   * The resend is immediate if the first of these commands was sent only once, or if another call
   * has since received a response; otherwise it waits for the next tick. This avoids flooding a
   * member that rejects everything.
   *
   * A proxy that balances single calls also reorders the resent ones, so only the first few of each
   * round take effect, and n calls would cost about n * n / 4 log entries. When a call stays out
   * of order, the window therefore shrinks to a multiple of what the last round has completed. It
   * grows by one with each call that leaves it, like TCP's slow start (RFC 5681). A timeout counts
   * too, or the window could stay filled with the oldest calls of a backlog, which have too little
   * time left. It also grows with each tick, because only the rejection of a later call reveals
   * that the first one was lost.
   */

  /**
   * How often one call may be out of order before the window shrinks. Each lost command before it
   * has that effect too, and a smaller window would only delay the recovery from a loss.
   */
  private static final int REORDERINGS_TOLERATED = 8;

  private static final int CALLS_PER_RESPONSE = 4;
  private static final long NONE = Long.MAX_VALUE;

  private final int sizeMax;
  private final TreeMap<Long, SessionCall> calls = new TreeMap<>();
  private int size;
  private long lastNumber;
  private long resendFrom = NONE;
  private long responses;

  /**
   * Creates an empty window.
   *
   * @param sizeMax how far numbers may run ahead of the oldest outstanding call
   */
  SessionWindow(int sizeMax) {
    this.sizeMax = sizeMax;
    this.size = sizeMax;
  }

  /** Returns whether another call may be sent: the window is not full, and no resend is pending. */
  boolean isOpen() {
    return resendFrom == NONE && lastNumber + 1 < end();
  }

  /** Returns the first number that is too far ahead of the oldest outstanding call to be sent. */
  private long end() {
    return acknowledgedBelow() + size;
  }

  private void grow() {
    size = Math.min(size + 1, sizeMax);
  }

  /** Assigns the next number to a call. */
  void add(SessionCall call) {
    lastNumber++;
    call.number = lastNumber;
    calls.put(lastNumber, call);
  }

  /** Called just before a call is sent. */
  void sent(SessionCall call) {
    call.sent(responses);
  }

  /** Returns the number below which all calls have completed. */
  long acknowledgedBelow() {
    return calls.isEmpty() ? lastNumber + 1 : calls.firstKey();
  }

  /** Returns all calls in order. */
  List<SessionCall> calls() {
    return List.copyOf(calls.values());
  }

  /** Removes a call that received its result. */
  void completed(SessionCall call) {
    responses++;
    grow();
    calls.remove(call.number);
  }

  /** Removes a call that was abandoned. */
  void abandoned(SessionCall call) {
    grow();
    calls.remove(call.number);
    if (call.isUnretryable()) {
      // The rejection leaves a gap, which puts each later call out of order once.
      calls.tailMap(call.number).values().forEach(later -> later.reorderings--);
    }
  }

  /**
   * Schedules a resend, because the call's last attempt may have been lost.
   *
   * @param outOfOrder whether the cluster is missing an earlier call. If that happens twice, the
   *     earlier call may have been lost undetected, so all calls are resent
   */
  void scheduleResend(SessionCall call, boolean outOfOrder) {
    long from = outOfOrder && call.attempts() > 1 ? calls.firstKey() : call.number;
    resendFrom = Math.min(resendFrom, from);
    if (outOfOrder && call.reorderings > REORDERINGS_TOLERATED) {
      size = (int) Math.min(1 + CALLS_PER_RESPONSE * call.responsesSinceSent(responses), sizeMax);
    }
  }

  /**
   * Returns the calls to resend now, in order. Calls beyond the window remain scheduled.
   *
   * @param paused whether a delay has elapsed since the last attempt
   */
  List<SessionCall> due(boolean paused) {
    if (paused) {
      grow();
    }
    if (resendFrom == NONE) {
      return List.of();
    }
    long end = Math.max(resendFrom, end());
    List<SessionCall> due = new ArrayList<>(calls.subMap(resendFrom, end).values());
    if (!due.isEmpty() && !paused && !due.getFirst().mayResendImmediately(responses)) {
      return List.of();
    }
    resendFrom = Objects.requireNonNullElse(calls.ceilingKey(end), NONE);
    return Collections.unmodifiableList(due);
  }
}
