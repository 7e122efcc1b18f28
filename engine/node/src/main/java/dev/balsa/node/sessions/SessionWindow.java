package dev.balsa.node.sessions;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The calls of one session that have a number and no answer. Decides which of them to send again.
 * Guarded by the lock of the {@link ClientSession}.
 */
final class SessionWindow {
  /*
   * The cluster applies the commands of a session in order. So after a lost command it refuses all
   * later ones. Therefore the client sends everything from the first lost command on again, in
   * order, even commands that are still on their way (go-back-N). If one was already applied, the
   * cluster only repeats the answer.
   *
   * This happens at once if the first of these commands was sent only once, or if another call was
   * answered since; otherwise at the next tick. So a member that refuses everything does not get
   * commands without a pause.
   */
  private static final long NONE = Long.MAX_VALUE;

  private final int sizeMax;
  private final TreeMap<Long, SessionCall> calls = new TreeMap<>();
  private long lastNumber;
  private long againFrom = NONE;
  private long answers;

  /**
   * Creates an empty window.
   *
   * @param sizeMax how far numbers may be ahead of the oldest unanswered call
   */
  SessionWindow(int sizeMax) {
    this.sizeMax = sizeMax;
  }

  /**
   * Whether one more call may be sent: the window has room, and no earlier call must be sent again.
   */
  boolean isOpen() {
    return againFrom == NONE && (calls.isEmpty() || lastNumber - calls.firstKey() + 1 < sizeMax);
  }

  /** Gives a call the next number. */
  void add(SessionCall call) {
    lastNumber++;
    call.number = lastNumber;
    calls.put(lastNumber, call);
  }

  /** A call is about to be sent. */
  void sent(SessionCall call) {
    call.sent(answers);
  }

  /** All calls below this number have ended. */
  long answeredBelow() {
    return calls.isEmpty() ? lastNumber + 1 : calls.firstKey();
  }

  /** All calls, in order. */
  List<SessionCall> calls() {
    return List.copyOf(calls.values());
  }

  /** A call was answered. */
  void answered(SessionCall call) {
    answers++;
    calls.remove(call.number);
  }

  /** A call ended without an answer. */
  void givenUp(SessionCall call) {
    calls.remove(call.number);
  }

  /**
   * A call must be sent again, because its last attempt was lost or may have been.
   *
   * @param outOfOrder whether the cluster missed an earlier call. If that happens twice, that
   *     earlier call may be lost unnoticed, so everything is sent again
   */
  void again(SessionCall call, boolean outOfOrder) {
    long from = outOfOrder && call.attempts() > 1 ? calls.firstKey() : call.number;
    againFrom = Math.min(againFrom, from);
  }

  /**
   * Removes and returns the calls to send again now, in order.
   *
   * @param paused whether there was a pause since the last time
   */
  List<SessionCall> due(boolean paused) {
    if (againFrom == NONE) {
      return List.of();
    }
    List<SessionCall> due = new ArrayList<>(calls.tailMap(againFrom).values());
    if (!due.isEmpty() && !paused && !due.getFirst().mayBeSentAtOnce(answers)) {
      return List.of();
    }
    againFrom = NONE;
    return due;
  }
}
