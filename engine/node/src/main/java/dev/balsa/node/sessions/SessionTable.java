package dev.balsa.node.sessions;

import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.node.sessions.Session.Retention;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The open sessions of one member, and the log time. Confined to the applier's thread. */
final class SessionTable {
  /*
   * Log time is a clock that all members agree on, because it is derived from the log alone. With
   * local clocks, one member could expire a session that another still has, and they would return
   * different results for the same entry.
   *
   * Each command carries the age of its session by the client's clock. Log time is the maximum of
   * (log time at opening + session age) over all commands so far. Only the rate of the clients'
   * clocks matters, not their absolute time. Log time never runs ahead of real time unless a clock
   * is fast, because the age is measured from after the opening.
   *
   * One command advances log time by at most a quarter of its session's idle timeout, so a bad
   * value cannot expire a session that was used within the last three quarters. After a long idle
   * period, log time takes a few commands to catch up; until then sessions live longer, which is
   * harmless.
   *
   * Sessions are expired only by the commands of other sessions, so the last session of a cluster
   * remains until another one opens.
   */

  /** Ordered from least to most recently used. */
  private final LinkedHashMap<Long, Session> sessions = new LinkedHashMap<>();

  /** Sessions by their deadline in log time. */
  private final TreeMap<Long, List<Long>> deadlines = new TreeMap<>();

  /** What the sessions of one owner hold. */
  private static final class Usage {
    int sessions;
    long resultBytes;
  }

  private final Map<Long, Usage> owners = new HashMap<>();

  private long nowMillis;
  private long resultBytes;
  private long optionalBytes;
  private long hash;
  private long generation;

  SessionTable() {}

  /** Restores a table from sessions ordered from least to most recently used. */
  SessionTable(long nowMillis, Iterable<Session> content) {
    this.nowMillis = nowMillis;
    for (Session session : content) {
      add(session);
    }
  }

  /** Returns the log time in milliseconds. */
  long nowMillis() {
    return nowMillis;
  }

  int size() {
    return sessions.size();
  }

  /** Returns the size of all stored results, as counted for {@link SessionLimits#bytesMax()}. */
  long resultBytes() {
    return resultBytes;
  }

  /** Returns whether the table is in its initial state. */
  boolean isInitial() {
    return sessions.isEmpty() && nowMillis == 0;
  }

  /** Returns a hash that depends only on the table's content. */
  long hash() {
    return Session.mixed(hash ^ Session.mixed(nowMillis));
  }

  /** Opens a session, evicting the least recently used sessions if there are too many. */
  void open(long id, SessionLimits limits) {
    Check.that(!sessions.containsKey(id), "each index must be applied only once");
    while (sessions.size() >= limits.sessionsMax()) {
      remove(sessions.values().iterator().next());
    }
    add(new Session(id, 0, limits, nowMillis, generation));
  }

  /**
   * Advances log time and opens a remote session, unless the table is full and its owner has an
   * equal share. The session counts as opened at log time 0, because its commands carry the log
   * time itself.
   *
   * @return whether the session was opened
   */
  boolean openRemote(long index, SessionCommand.Open command) {
    advance(command.timeMillis(), command.limits());
    expire();
    if (sessions.containsKey(command.session())
        || (sessions.size() >= command.limits().sessionsMax() && !evictFor(command.owner()))) {
      return false;
    }
    Session session =
        new Session(command.session(), command.owner(), command.limits(), 0, generation);
    session.used(index, nowMillis);
    add(session);
    return true;
  }

  /**
   * Closes the least recently used session of the owner with the most, unless that owner would then
   * have fewer than the given one. Returns whether it closed a session.
   */
  private boolean evictFor(long owner) {
    int most = owners.values().stream().mapToInt(usage -> usage.sessions).max().orElse(0);
    if (most < usage(owner).sessions + 2) {
      return false;
    }
    remove(
        sessions.values().stream()
            .filter(each -> usage(each.owner()).sessions == most)
            .findFirst()
            .orElseThrow());
    return true;
  }

  /**
   * Closes the largest sessions of the owners with the most results while the table is full,
   * because only a client can acknowledge its results.
   */
  void reclaimFor(Session session) {
    while (resultBytes >= session.limits().bytesMax()) {
      long most = owners.values().stream().mapToLong(usage -> usage.resultBytes).max().orElse(0);
      if (most <= 2 * usage(session.owner()).resultBytes) {
        return;
      }
      remove(
          sessions.values().stream()
              .filter(each -> usage(each.owner()).resultBytes == most)
              .max(Comparator.comparingLong(Session::resultBytes).thenComparingLong(Session::id))
              .orElseThrow());
    }
  }

  private Usage usage(long owner) {
    return Objects.requireNonNullElseGet(owners.get(owner), Usage::new);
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
  @Nullable Session use(long index, long id, long acknowledgedBelow, long elapsedMillis) {
    Session old = sessions.get(id);
    if (old == null) {
      return null;
    }
    remove(old);
    Session session = old.generation() == generation ? old : new Session(old, generation);
    long claimedMillis =
        session.openedMillis() + Math.min(elapsedMillis, Long.MAX_VALUE - session.openedMillis());
    advance(claimedMillis, session.limits());
    session.used(index, nowMillis);
    session.forget(acknowledgedBelow);
    add(session);
    expire();
    return session;
  }

  private void advance(long claimedMillis, SessionLimits limits) {
    nowMillis = Math.max(nowMillis, Math.min(claimedMillis, nowMillis + limits.stepMillis()));
  }

  private void expire() {
    while (!deadlines.isEmpty() && deadlines.firstKey() <= nowMillis) {
      for (long id : List.copyOf(deadlines.firstEntry().getValue())) {
        remove(Objects.requireNonNull(sessions.get(id)));
      }
    }
  }

  /** Returns the reason that the session cannot store another result, or null if it can. */
  SessionResult.@Nullable Reason full(Session session) {
    SessionLimits limits = session.limits();
    if (session.results().size() >= limits.resultsMax()) {
      return SessionResult.Reason.TOO_MANY_RESULTS;
    }
    boolean bytes =
        session.resultBytes() >= limits.resultBytesMax() || resultBytes >= limits.bytesMax();
    return bytes ? SessionResult.Reason.TOO_MANY_BYTES : null;
  }

  /** Stores the result of a command in a session that {@link #use} returned. */
  void keep(Session session, long number, Bytes result, boolean isDiscardable) {
    Retention retention = isDiscardable ? retention(session, result) : Retention.REQUIRED;
    count(session, -1);
    session.keep(number, result, retention);
    count(session, 1);
  }

  /**
   * Decides whether there is room for a discardable result. A session can always use its equal
   * share of the table, because a client that holds the rest cannot be made to release it.
   */
  private Retention retention(Session session, Bytes result) {
    SessionLimits limits = session.limits();
    boolean isWithinShare =
        session.optionalBytes() + Session.bytes(result) <= limits.bytesMax() / limits.sessionsMax();
    return session.optionalBytes() < limits.resultBytesMax()
            && (optionalBytes < limits.bytesMax() || isWithinShare)
        ? Retention.OPTIONAL
        : Retention.DISCARDED;
  }

  private void count(Session session, int sign) {
    hash += sign * session.hash();
    resultBytes += sign * session.resultBytes();
    optionalBytes += sign * session.optionalBytes();
    Usage usage = owners.computeIfAbsent(session.owner(), owner -> new Usage());
    usage.sessions += sign;
    usage.resultBytes += sign * session.resultBytes();
    if (usage.sessions == 0) {
      owners.remove(session.owner());
    }
  }

  private void add(Session session) {
    sessions.put(session.id(), session);
    deadlines.computeIfAbsent(session.deadlineMillis(), at -> new ArrayList<>(1)).add(session.id());
    count(session, 1);
  }

  private void remove(Session session) {
    sessions.remove(session.id());
    List<Long> same = Objects.requireNonNull(deadlines.get(session.deadlineMillis()));
    same.remove(session.id());
    if (same.isEmpty()) {
      deadlines.remove(session.deadlineMillis());
    }
    count(session, -1);
  }

  /**
   * Returns an immutable view of all sessions, least recently used first. Copies one reference per
   * session.
   */
  List<Session> freeze() {
    generation++;
    return List.copyOf(sessions.values());
  }
}
