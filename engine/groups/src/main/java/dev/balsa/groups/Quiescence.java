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
  /** The ratio of a quiesced follower's wake-up interval to its leader's. */
  private static final long FOLLOWER_FACTOR = 2;

  /** The content of a heartbeat; the group is idle while this stays the same. */
  private record Calm(long leader, long term, long index) {}

  private final ConsensusCore core;
  private final long member;
  private final HostLimits limits;
  private final long sleepNanos;
  private final LongPredicate connected;
  private Configuration configuration;
  private final Set<Long> asked = new TreeSet<>();
  private final Set<Long> answered = new TreeSet<>();
  private @Nullable Calm calm;
  private @Nullable Calm invitation;
  private long calmSinceNanos;
  private long round;
  private volatile boolean asleep;
  private long turnedNanos;
  private long stoodStillNanos;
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
    this.sleepNanos = (long) (limits.sleepMillisMax() * 1e6 * (1 + spread) / 2);
    this.connected = connected;
  }

  /**
   * Wraps the core of a hosted node.
   *
   * @return null if the group never quiesces, because it uses leases or {@code quietMillis} is 0
   */
  static @Nullable Quiescence of(
      Raft raft, NodeSettings settings, HostLimits limits, Transport transport) {
    if (limits.quietMillis() == 0 || settings.consensus().leases()) {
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
    if (asleep) {
      if (events.isEmpty() && nowNanos < wakeNanos) {
        return List.of();
      }
      boolean alone = events.isEmpty();
      wake(nowNanos);
      // After a timer wake-up, the group may quiesce again after one idle round.
      calmSinceNanos = alone ? nowNanos - quietNanos() : nowNanos;
    }
    turnedNanos = nowNanos;
    List<Effect> effects = core.step(nowNanos - stoodStillNanos, events);
    look(nowNanos, events, effects);
    return effects;
  }

  @Override
  public long deadlineNanos() {
    return asleep ? wakeNanos : core.deadlineNanos() + stoodStillNanos;
  }

  @Override
  public CoreStatus status() {
    return core.status();
  }

  private long quietNanos() {
    return limits.quietMillis() * 1_000_000L;
  }

  private void sleep(long nanos) {
    asleep = true;
    wakeNanos = turnedNanos + nanos;
  }

  private void wake(long nowNanos) {
    stoodStillNanos += nowNanos - turnedNanos;
    asleep = false;
    wakeNanos = Long.MAX_VALUE;
    asked.clear();
    answered.clear();
  }

  /** Returns whether the group is quiesced. May be called from any thread. */
  public boolean isAsleep() {
    return asleep;
  }

  /** Wakes the group for a client request, which is not a core event. A turn follows. */
  @Override
  public void requested(long nowNanos) {
    if (asleep) {
      wake(nowNanos);
    }
    disturbed(nowNanos);
  }

  /** Records the leader's request to quiesce; {@link #turned} decides whether to comply. */
  @Override
  public void received(long from, PeerMessage.Quiesce message) {
    invitation = new Calm(from, message.term(), message.index());
  }

  /**
   * Called after a turn's messages are sent. Quiesces the group if it is idle, and notifies the
   * followers.
   */
  @Override
  public void turned(Transport transport) {
    Calm invited = invitation;
    invitation = null;
    Calm seen = calm;
    if (asleep || seen == null) {
      return;
    }
    if (seen.leader() == member) {
      if (turnedNanos - calmSinceNanos >= quietNanos() && allAgree()) {
        for (long to : asked) {
          transport.send(to, new PeerMessage.Quiesce(seen.term(), seen.index()));
        }
        sleep(sleepNanos);
      }
    } else if (seen.equals(invited)) {
      sleep(FOLLOWER_FACTOR * limits.sleepMillisMax() * 1_000_000L);
    }
  }

  private boolean allAgree() {
    if (!configuration.isStable() || !configuration.members().containsAll(asked)) {
      return false;
    }
    for (long each : configuration.members()) {
      if (each != member && !answered.contains(each) && connected.test(each)) {
        return false;
      }
    }
    long voters =
        configuration.voters().stream()
            .filter(each -> each == member || answered.contains(each))
            .count();
    return 2 * voters > configuration.voters().size();
  }

  private void disturbed(long nowNanos) {
    calm = null;
    calmSinceNanos = nowNanos;
    asked.clear();
    answered.clear();
  }

  /** Checks whether a turn contained only heartbeats with the same content as before. */
  private void look(long nowNanos, List<Event> events, List<Effect> effects) {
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
      disturbed(nowNanos);
    }
  }

  private boolean quiet(long nowNanos, Event.Received received) {
    Message message = received.message();
    if (message instanceof AppendEntries heartbeat) {
      return heard(nowNanos, heartbeat);
    }
    Calm seen = calm;
    if (!(message instanceof AppendEntriesResponse answer) || seen == null || !isWell(answer)) {
      return false;
    }
    if (answer.round() == round) {
      answered.add(answer.from());
    }
    return answer.term() == seen.term() && answer.matchIndex() == seen.index();
  }

  private static boolean isWell(AppendEntriesResponse answer) {
    return answer.success() && !answer.diskFull();
  }

  private boolean quiet(long nowNanos, Message sent) {
    if (sent instanceof AppendEntriesResponse answer) {
      Calm seen = calm;
      return seen != null && isWell(answer) && answer.matchIndex() == seen.index();
    }
    if (!connected.test(sent.to())) {
      // A leader keeps probing an unreachable member for the end of its log.
      return true;
    }
    if (!(sent instanceof AppendEntries heartbeat) || !heard(nowNanos, heartbeat)) {
      return false;
    }
    if (heartbeat.round() != round) {
      round = heartbeat.round();
      asked.clear();
      answered.clear();
    }
    asked.add(heartbeat.to());
    return true;
  }

  private boolean heard(long nowNanos, AppendEntries heartbeat) {
    if (!heartbeat.entries().isEmpty() || heartbeat.leaderCommit() != heartbeat.prevLogIndex()) {
      return false;
    }
    Calm says = new Calm(heartbeat.from(), heartbeat.term(), heartbeat.prevLogIndex());
    if (!says.equals(calm)) {
      disturbed(nowNanos);
      calm = says;
    }
    return true;
  }
}
