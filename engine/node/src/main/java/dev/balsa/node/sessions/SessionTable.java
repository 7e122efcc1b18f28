package dev.balsa.node.sessions;

import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All open sessions of one member, and log time. Used by the applier's thread. */
final class SessionTable {
  /*
   * Log time is a clock that all members agree on, because it is computed from the log alone. With
   * its own clock, one member could expire a session that another one still has, and they would
   * answer the same entry differently.
   *
   * Each command contains the age of its session by the client's clock. Log time is the maximum of
   * (log time of the opening + age of the session) over all commands so far. So only the speed of
   * the clients' clocks matters, not the time that they show: a clock that is wrong by a year
   * changes nothing. Log time is never ahead of real time unless a clock runs too fast, because
   * the age is counted from after the opening.
   *
   * A single command advances log time by at most a quarter of its session's idle time. So a wrong
   * number cannot expire a session that was used during the last three quarters. After a long time
   * without commands, log time needs a few commands to catch up; until then sessions live longer,
   * which does no harm.
   *
   * Only commands of other sessions expire a session. The last session of a cluster stays until
   * another one comes.
   */

  /** In the order of last use. */
  private final LinkedHashMap<Long, Session> sessions = new LinkedHashMap<>();

  /** Sessions by their deadline in log time. */
  private final TreeMap<Long, List<Long>> deadlines = new TreeMap<>();

  private long nowMillis;
  private long resultBytes;
  private long hash;
  private long generation;

  SessionTable() {}

  /** Restores a table, with the sessions in the order of last use. */
  SessionTable(long nowMillis, Iterable<Session> content) {
    this.nowMillis = nowMillis;
    for (Session session : content) {
      add(session);
    }
  }

  /** Log time, in milliseconds. */
  long nowMillis() {
    return nowMillis;
  }

  /** The number of open sessions. */
  int size() {
    return sessions.size();
  }

  /** A hash that is equal on all members with equal content. */
  long hash() {
    return Session.mixed(hash ^ Session.mixed(nowMillis));
  }

  /** Opens a session. If there are too many, removes those that were idle longest. */
  void open(long id, SessionLimits limits) {
    Check.that(!sessions.containsKey(id), "each index is applied once");
    while (sessions.size() >= limits.sessionsMax()) {
      remove(sessions.values().iterator().next());
    }
    add(new Session(id, limits, nowMillis, generation));
  }

  /** Closes a session. Returns whether it was open. */
  boolean close(long id) {
    Session session = sessions.get(id);
    if (session == null) {
      return false;
    }
    remove(session);
    return true;
  }

  /**
   * Handles the session part of a command: advances log time, and removes expired sessions.
   *
   * @return the session, or null if it is not open
   */
  @Nullable Session use(long index, long id, long answeredBelow, long elapsedMillis) {
    Session old = sessions.get(id);
    if (old == null) {
      return null;
    }
    remove(old);
    Session session = old.generation() == generation ? old : new Session(old, generation);
    long claimedMillis =
        session.openedMillis() + Math.min(elapsedMillis, Long.MAX_VALUE - session.openedMillis());
    nowMillis =
        Math.max(nowMillis, Math.min(claimedMillis, nowMillis + session.limits().stepMillis()));
    session.used(index, nowMillis);
    session.forget(answeredBelow);
    add(session);
    expire();
    return session;
  }

  private void expire() {
    while (!deadlines.isEmpty() && deadlines.firstKey() <= nowMillis) {
      for (long id : List.copyOf(deadlines.firstEntry().getValue())) {
        remove(Objects.requireNonNull(sessions.get(id)));
      }
    }
  }

  /** Why a session cannot store another result; null if it can. */
  SessionAnswer.@Nullable Reason full(Session session) {
    SessionLimits limits = session.limits();
    if (session.results().size() >= limits.resultsMax()) {
      return SessionAnswer.Reason.TOO_MANY_RESULTS;
    }
    boolean bytes =
        session.resultBytes() >= limits.resultBytesMax() || resultBytes >= limits.bytesMax();
    return bytes ? SessionAnswer.Reason.TOO_MANY_BYTES : null;
  }

  /** Stores the result of a command in a session that {@link #use} returned. */
  void keep(Session session, long number, Bytes result) {
    hash -= session.hash();
    resultBytes -= session.resultBytes();
    session.keep(number, result);
    hash += session.hash();
    resultBytes += session.resultBytes();
  }

  private void add(Session session) {
    sessions.put(session.id(), session);
    deadlines.computeIfAbsent(session.deadlineMillis(), at -> new ArrayList<>(1)).add(session.id());
    hash += session.hash();
    resultBytes += session.resultBytes();
  }

  private void remove(Session session) {
    sessions.remove(session.id());
    List<Long> same = Objects.requireNonNull(deadlines.get(session.deadlineMillis()));
    same.remove(session.id());
    if (same.isEmpty()) {
      deadlines.remove(session.deadlineMillis());
    }
    hash -= session.hash();
    resultBytes -= session.resultBytes();
  }

  /** An immutable view of all sessions, in the order of last use. Copies one reference for each. */
  List<Session> freeze() {
    generation++;
    return List.copyOf(sessions.values());
  }
}
