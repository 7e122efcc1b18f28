package dev.balsa.core.world;

import dev.balsa.core.Configuration;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.Message;
import dev.balsa.core.Raft;
import dev.balsa.core.RoleName;
import dev.balsa.core.safety.SafetyProperties;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/** Checks the properties of Figure 3, and Balsa's additional invariants, after every turn. */
public final class Invariants {

  private final Map<Long, SimServer> servers;
  private final Members members;
  private final SafetyProperties properties =
      new SafetyProperties(
          violation -> require(false, violation.property().title() + ": " + violation.detail()));
  private final Set<Long> termsWon = new HashSet<>();
  private final Map<Long, Long> terms = new HashMap<>();
  private final Map<Long, Long> commits = new HashMap<>();
  private final Map<Long, Long> readsIssuedAt = new HashMap<>();
  private final Map<Long, Long> transfersOpen = new HashMap<>();
  private final List<Entry> committed = properties.committed();

  Invariants(Map<Long, SimServer> servers, Members members) {
    this.servers = servers;
    this.members = members;
  }

  /** Returns all entries that any server has reported as committed. */
  public List<Entry> committed() {
    return committed;
  }

  /** Called when a server starts. Its commit index is volatile and is reset. */
  void started(SimServer server) {
    commits.put(server.id(), server.raft().commitIndex());
    require(server.raft().term() >= server.disk().hardState().term(), "term decreased on restart");
  }

  void afterTurn(SimServer server, List<Effect> effects) {
    Raft raft = server.raft();
    long before = terms.getOrDefault(server.id(), 0L);
    terms.put(server.id(), raft.term());
    require(server.starts() > 1 || raft.term() >= before, "currentTerm decreased");
    require(raft.durableIndex() <= raft.lastIndex(), "durable index exceeds last index");
    require(raft.commitIndex() <= raft.durableIndex(), "commit index exceeds durable index");
    require(
        raft.lastIndex() == server.memory().size(), "not all entries were submitted to the disk");
    if (raft.configurationIndex() > 0) {
      checkConfiguration(server);
    }
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Persist persist -> persisted(server, persist);
        case Effect.RestoreSnapshot restore -> {
          require(
              restore.meta().index() > committed(server),
              "snapshot does not advance the commit index");
          commits.put(server.id(), restore.meta().index());
        }
        case Effect.Commit commit -> commit(server, commit.index());
        case Effect.Send send -> released(server, send.message());
        case Effect.ReadReady ready -> readReady(ready);
        case Effect.Rejected rejected -> {
          readsIssuedAt.remove(rejected.id());
          transfersOpen.remove(rejected.id());
        }
        case Effect.Transferred over ->
            require(transfersOpen.remove(over.id()) != null, "transfer completed twice: " + over);
        case Effect.RoleChanged changed -> roleChanged(server, changed);
        default -> {}
      }
    }
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.ConfigurationChanged changed -> configurationChanged(server, changed);
        case Effect.Removed removed -> removed(server, removed.index());
        default -> {}
      }
    }
  }

  /** Checks that the current configuration is the latest one in the log (§6). */
  private void checkConfiguration(SimServer server) {
    List<Entry> log = server.memory();
    for (int i = log.size() - 1; i >= 0; i--) {
      if (isConfiguration(log.get(i))) {
        require(
            server.raft().configuration().equals(log.get(i).configuration()),
            "server " + server.id() + " uses configuration " + server.raft().configuration());
        return;
      }
    }
  }

  private static boolean isConfiguration(Entry entry) {
    return entry.kind() == EntryKind.CONFIGURATION;
  }

  private void configurationChanged(SimServer server, Effect.ConfigurationChanged changed) {
    // A joining server has no configuration again if the only one in its log is truncated.
    boolean knowsNone = changed.index() == 0 && changed.configuration().isNone();
    require(
        !changed.committed()
            || (knowsNone && server.memory().stream().noneMatch(Invariants::isConfiguration))
            || changed.index() > committed.size()
            || members.asOf(changed.index()).equals(changed.configuration()),
        "server " + server.id() + " wrongly reported as committed: " + changed);
  }

  /** Checks that a removal is reported only if a committed configuration excludes the server. */
  private void removed(SimServer server, long index) {
    require(
        !members.asOf(index).isMember(server.id()),
        "server " + server.id() + " wrongly reported its removal at " + index);
  }

  /** Checks that the membership is stable and that the server has caught up with the leader. */
  void atTheEnd(SimServer server, SimServer leader) {
    checkConfiguration(server);
    Configuration last = members.asOf(committed.size());
    require(last.isStable(), "membership change did not complete: " + last);
    if (last.isMember(server.id())) {
      Raft raft = server.raft();
      require(raft.configuration().equals(last), "configurations differ at the end");
      require(
          raft.commitIndex() == committed.size(),
          "server " + server.id() + " lags at the end: " + raft.commitIndex());
      require(raft.lastIndex() == leader.raft().lastIndex(), "logs differ at the end");
    }
  }

  /** Checks Election Safety (§5.2) and Leader Completeness (§5.4). */
  private void roleChanged(SimServer server, Effect.RoleChanged changed) {
    if (changed.role() != RoleName.LEADER) {
      return;
    }
    require(termsWon.add(changed.term()), "two elections won in term " + changed.term());
    properties.elected(
        server.id(),
        changed.term(),
        entry ->
            entry.index() <= server.memory().size()
                && server.memory().get((int) entry.index() - 1).equals(entry));
  }

  /**
   * Checks Log Matching (§5.3): an index and term uniquely identify an entry and its predecessor.
   */
  private void persisted(SimServer server, Effect.Persist persist) {
    for (Entry entry : persist.entries()) {
      long termBefore =
          entry.index() == 1 ? 0 : server.memory().get((int) entry.index() - 2).term();
      properties.stored(entry, termBefore);
    }
    require(
        server.memory().size() >= committed(server),
        "committed entries were truncated on " + server.id());
  }

  private long committed(SimServer server) {
    return commits.getOrDefault(server.id(), 0L);
  }

  /** Checks State Machine Safety (§5.4.3), and that committed entries are durable on a quorum. */
  private void commit(SimServer server, long index) {
    require(index > committed(server), "commit index did not increase");
    require(
        index <= server.disk().entries().size(),
        "commit index exceeds the durable log of " + server.id());
    for (long i = committed(server) + 1; i <= index; i++) {
      Entry entry = server.disk().entries().get((int) i - 1);
      if (i > committed.size()) {
        members.committed(entry);
        require(isOnQuorum(entry), "too few durable copies of committed " + entry);
      }
      properties.committed(server.id(), server.raft().term(), entry);
    }
    commits.put(server.id(), index);
  }

  /**
   * Uses the configuration at the entry's index, or a later one that is in effect on some server.
   */
  private boolean isOnQuorum(Entry entry) {
    LongPredicate holds = id -> servers.get(id).disk().holds(entry);
    return members.asOf(entry.index()).isQuorum(holds)
        || servers.values().stream()
            .filter(each -> each.isUp() && each.raft().configurationIndex() > entry.index())
            .anyMatch(each -> each.raft().configuration().isQuorum(holds));
  }

  /** Checks that the state that an outgoing message acknowledges is durable. */
  void released(SimServer server, Message message) {
    HardState durable = server.disk().hardState();
    switch (message) {
      case Message.RequestVote m -> {
        require(durable.term() >= m.term(), "vote requested before the term was durable");
        properties.voted(m.from(), m.term(), m.from());
      }
      case Message.RequestVoteResponse m -> {
        if (m.granted()) {
          require(durable.term() >= m.term(), "vote granted before it was durable");
          properties.voted(m.from(), m.term(), m.to());
        }
      }
      case Message.AppendEntriesResponse m -> {
        // A server in a later term may have truncated the entries that it acknowledged in this one.
        if (m.success() && server.raft().term() == m.term()) {
          require(
              server.disk().entries().size() >= m.matchIndex(),
              "acknowledged before durable: " + m);
          if (m.matchIndex() > 0) {
            int at = (int) m.matchIndex() - 1;
            require(
                server.disk().entries().get(at).equals(server.memory().get(at)),
                "acknowledged an entry that differs from memory: " + m);
          }
        }
      }
      default -> {}
    }
  }

  void transferRequested(long id, long server) {
    transfersOpen.put(id, server);
  }

  /** The clients of a crashed server receive no response. */
  void crashed(long server) {
    transfersOpen.values().removeIf(asked -> asked == server);
  }

  void checkTransfersEnded() {
    require(transfersOpen.isEmpty(), "transfers without a response: " + transfersOpen);
  }

  void readIssued(long id) {
    readsIssuedAt.put(id, (long) committed.size());
  }

  /**
   * Checks that a read sees every entry that was committed before it was issued (dissertation
   * §6.4).
   */
  private void readReady(Effect.ReadReady ready) {
    long least = readsIssuedAt.get(ready.id());
    require(ready.readIndex() >= least, "stale read: " + ready + ", needs " + least);
    readsIssuedAt.remove(ready.id());
  }

  boolean isReadOpen(long id) {
    return readsIssuedAt.containsKey(id);
  }

  static void require(boolean condition, String message) {
    if (!condition) {
      throw new AssertionError(message);
    }
  }
}
