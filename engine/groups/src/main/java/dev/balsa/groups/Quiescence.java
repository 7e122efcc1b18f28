package dev.balsa.groups;

import dev.balsa.core.Configuration;
import dev.balsa.core.ConsensusCore;
import dev.balsa.core.CoreStatus;
import dev.balsa.core.Effect;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import dev.balsa.core.Message.AppendEntries;
import dev.balsa.core.Message.AppendEntriesResponse;
import dev.balsa.core.Raft;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.Transport;
import dev.balsa.node.turns.IdlePolicy;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Stops the clock of an idle core on all members of its group, so that the group sends no
 * heartbeats and uses no CPU. A {@link RaftHost} wraps each core in this class; other {@linkplain
 * dev.balsa.node.turns.Scheduler schedulers} may do the same. Confined to the consensus thread.
 */
public final class Quiescence implements ConsensusCore, IdlePolicy {
  /*
   * The core is unchanged; only its clock stops while the group is quiesced. Raft's safety does not
   * depend on clocks, except for leases (dissertation §6.4.1), so a group that uses leases never
   * quiesces.
   *
   * A leader quiesces its group when it has sent only heartbeats for the same last entry for
   * quietMillis, that entry is committed, every connected member has acknowledged it, and a
   * majority is connected. It notifies the followers after the last response arrives, so no message
   * is in flight. A follower quiesces only if that heartbeat was the last message it received.
   * Otherwise it times out and starts an election, which wakes the leader.
   *
   * A member wakes on a message, a client request, a completion, a lost connection to any member,
   * or a notice that a member no longer serves the group. If the leader's process dies, the
   * followers' election timeouts resume at that point. A member that rejoins is awake, and its
   * election wakes the leader. As a safeguard, the leader also wakes periodically for one round of
   * heartbeats, and followers wake somewhat later.
   */
  /** The ratio of a quiesced follower's wake-up interval to that of its leader. */
  private static final long FOLLOWER_FACTOR = 2;

  /** The content of a heartbeat; the group is idle while this stays the same. */
  private record IdleState(long leader, long term, long index) {}

  private final ConsensusCore core;
  private final long member;
  private final HostLimits limits;
  private final long quiescedNanos;
  private final LongPredicate connected;
  private Configuration configuration;
  private final Set<Long> heartbeatRecipients = new TreeSet<>();
  private final Set<Long> acknowledged = new TreeSet<>();
  private @Nullable IdleState idleState;
  private @Nullable IdleState quiesceRequest;
  private long idleSinceNanos;
  private long round;
  private volatile boolean quiesced;
  private long lastTurnNanos;
  private long pausedNanos;
  private long wakeNanos = Long.MAX_VALUE;

  /**
   * Wraps a core.
   *
   * @param configuration the current configuration
   * @param spread jitter from 0 to 1, so that groups that quiesce together wake at different times
   * @param connected tests whether a member is connected
   */
  public Quiescence(
      ConsensusCore core,
      long member,
      Configuration configuration,
      HostLimits limits,
      double spread,
      LongPredicate connected) {
    this.core = core;
    this.member = member;
    this.configuration = configuration;
    this.limits = limits;
    this.quiescedNanos = (long) (limits.quiescedMillisMax() * 1e6 * (1 + spread) / 2);
    this.connected = connected;
  }

  /**
   * Wraps the core of a hosted node.
   *
   * @return null if the group never quiesces, because it uses leases or {@code quietMillis} is 0
   */
  static @Nullable Quiescence of(
      Raft raft, NodeSettings settings, HostLimits limits, Transport transport) {
    if (limits.quietMillis() == 0) {
      return null;
    }
    return new Quiescence(
        raft,
        settings.member(),
        raft.configuration(),
        limits,
        new SplittableRandom(settings.seed()).nextDouble(),
        transport::isConnected);
  }

  @Override
  public List<Effect> step(long nowNanos, List<Event> events) {
    if (quiesced) {
      if (events.isEmpty() && nowNanos < wakeNanos) {
        return List.of();
      }
      boolean timerOnly = events.isEmpty();
      wake(nowNanos);
      // After a timer wake-up, the group may quiesce again after one idle round.
      idleSinceNanos = timerOnly ? nowNanos - quietNanos() : nowNanos;
    }
    lastTurnNanos = nowNanos;
    List<Effect> effects = core.step(nowNanos - pausedNanos, events);
    trackActivity(nowNanos, events, effects);
    return effects;
  }

  @Override
  public long deadlineNanos() {
    return quiesced ? wakeNanos : core.deadlineNanos() + pausedNanos;
  }

  @Override
  public CoreStatus status() {
    return core.status();
  }

  private long quietNanos() {
    return limits.quietMillis() * 1_000_000L;
  }

  private void quiesce(long nanos) {
    quiesced = true;
    wakeNanos = lastTurnNanos + nanos;
  }

  private void wake(long nowNanos) {
    pausedNanos += nowNanos - lastTurnNanos;
    quiesced = false;
    wakeNanos = Long.MAX_VALUE;
    heartbeatRecipients.clear();
    acknowledged.clear();
  }

  /** Returns whether the group is quiesced. May be called from any thread. */
  public boolean isQuiesced() {
    return quiesced;
  }

  /** Wakes the group for a client request, which is not a core event. A turn follows. */
  @Override
  public void requested(long nowNanos) {
    if (quiesced) {
      wake(nowNanos);
    }
    resetIdleState(nowNanos);
  }

  /** Records the leader's request to quiesce; {@link #turned} decides whether to comply. */
  @Override
  public void received(long from, PeerMessage.Quiesce message) {
    quiesceRequest = new IdleState(from, message.term(), message.index());
  }

  /**
   * Called after a turn's messages are sent. Quiesces the group if it is idle, and notifies the
   * followers.
   */
  @Override
  public void turned(Transport transport) {
    IdleState requested = quiesceRequest;
    quiesceRequest = null;
    IdleState seen = idleState;
    if (quiesced || seen == null) {
      return;
    }
    if (seen.leader() == member) {
      if (lastTurnNanos - idleSinceNanos >= quietNanos() && allAgree()) {
        for (long to : heartbeatRecipients) {
          transport.send(to, new PeerMessage.Quiesce(seen.term(), seen.index()));
        }
        quiesce(quiescedNanos);
      }
    } else if (seen.equals(requested)) {
      quiesce(FOLLOWER_FACTOR * limits.quiescedMillisMax() * 1_000_000L);
    }
  }

  private boolean allAgree() {
    if (!configuration.isStable() || !configuration.members().containsAll(heartbeatRecipients)) {
      return false;
    }
    for (long each : configuration.members()) {
      if (each != member && !acknowledged.contains(each) && connected.test(each)) {
        return false;
      }
    }
    long voters =
        configuration.voters().stream()
            .filter(each -> each == member || acknowledged.contains(each))
            .count();
    return 2 * voters > configuration.voters().size();
  }

  private void resetIdleState(long nowNanos) {
    idleState = null;
    idleSinceNanos = nowNanos;
    heartbeatRecipients.clear();
    acknowledged.clear();
  }

  /** Checks whether a turn contained only heartbeats with the same content as before. */
  private void trackActivity(long nowNanos, List<Event> events, List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.ConfigurationChanged changed) {
        configuration = changed.configuration();
      }
    }
    boolean quiet = true;
    for (int i = 0; i < events.size() && quiet; i++) {
      quiet = events.get(i) instanceof Event.Received received && quiet(nowNanos, received);
    }
    for (int i = 0; i < effects.size() && quiet; i++) {
      quiet = effects.get(i) instanceof Effect.Send send && quiet(nowNanos, send.message());
    }
    if (!quiet) {
      resetIdleState(nowNanos);
    }
  }

  private boolean quiet(long nowNanos, Event.Received received) {
    Message message = received.message();
    if (message instanceof AppendEntries heartbeat) {
      return recordHeartbeat(nowNanos, heartbeat);
    }
    IdleState seen = idleState;
    if (!(message instanceof AppendEntriesResponse response)
        || seen == null
        || !isHealthy(response)) {
      return false;
    }
    if (response.round() == round) {
      acknowledged.add(response.from());
    }
    return response.term() == seen.term() && response.matchIndex() == seen.index();
  }

  private static boolean isHealthy(AppendEntriesResponse response) {
    return response.success() && !response.diskFull();
  }

  private boolean quiet(long nowNanos, Message sent) {
    if (sent instanceof AppendEntriesResponse response) {
      IdleState seen = idleState;
      return seen != null && isHealthy(response) && response.matchIndex() == seen.index();
    }
    if (!connected.test(sent.to())) {
      // A leader keeps probing an unreachable member for the end of its log.
      return true;
    }
    if (!(sent instanceof AppendEntries heartbeat) || !recordHeartbeat(nowNanos, heartbeat)) {
      return false;
    }
    if (heartbeat.round() != round) {
      round = heartbeat.round();
      heartbeatRecipients.clear();
      acknowledged.clear();
    }
    heartbeatRecipients.add(heartbeat.to());
    return true;
  }

  private boolean recordHeartbeat(long nowNanos, AppendEntries heartbeat) {
    if (!heartbeat.entries().isEmpty() || heartbeat.leaderCommit() != heartbeat.prevLogIndex()) {
      return false;
    }
    IdleState current = new IdleState(heartbeat.from(), heartbeat.term(), heartbeat.prevLogIndex());
    if (!current.equals(idleState)) {
      resetIdleState(nowNanos);
      idleState = current;
    }
    return true;
  }
}
