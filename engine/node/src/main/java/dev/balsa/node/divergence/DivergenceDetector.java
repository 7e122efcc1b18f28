package dev.balsa.node.divergence;

import dev.balsa.core.Configuration;
import dev.balsa.core.Effect;
import dev.balsa.core.HardState;
import dev.balsa.core.RoleName;
import dev.balsa.log.AsyncLogger;
import dev.balsa.node.DivergedException;
import dev.balsa.node.Divergence;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.StateHash;
import dev.balsa.node.Transport;
import dev.balsa.node.agents.Lifecycle;
import dev.balsa.node.agents.Observers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares the members' states to detect a nondeterministic state machine before clients read from
 * it. Confined to the consensus loop.
 */
public final class DivergenceDetector {
  /*
   * Each member sends the leader its state hashes at the last few multiples of
   * entriesBetweenHashes. The leader finds the first index at which two members differ, and
   * notifies the members that it compared. If a majority of the voters agrees at that index, every
   * other member, possibly including the leader, confirms that it still has the differing hash and
   * stops. Without a majority, the correct state is unknown, so all members log the difference and
   * continue.
   *
   * The hashes are chained, so once they differ they stay different. Delayed or lost messages are
   * therefore harmless.
   */
  private static final System.Logger LOGGER = AsyncLogger.of(DivergenceDetector.class);

  /** The leader repeats its report after each of these intervals for as long as states differ. */
  private static final int UNRESOLVED_INTERVALS = 10;

  /** Two members whose states differ. */
  private record Pair(long one, long other) {}

  private final long self;
  private final long reportIntervalNanos;
  private final StateHashes own;
  private final Transport transport;
  private final Observers observers;
  private final Lifecycle lifecycle;
  private final SortedMap<Long, List<StateHash>> hashesByMember = new TreeMap<>();
  private final Set<Pair> logged = new HashSet<>();
  private Configuration configuration;
  private boolean isLeader;
  private long leader = HardState.NONE;
  private long nextReportNanos = Long.MIN_VALUE;
  private long turnNanos;
  private long concludedNanos;
  private volatile @Nullable Divergence unresolved;

  /**
   * Creates a detector.
   *
   * @param configuration the current configuration
   * @param own the hashes of this member's state
   */
  public DivergenceDetector(
      NodeSettings settings,
      Configuration configuration,
      StateHashes own,
      Transport transport,
      Observers observers,
      Lifecycle lifecycle) {
    this.self = settings.member();
    this.reportIntervalNanos = settings.consensus().electionTimeoutMillis() * 1_000_000L;
    this.configuration = configuration;
    this.own = own;
    this.transport = transport;
    this.observers = observers;
    this.lifecycle = lifecycle;
  }

  /** Called when this member's role changes. */
  public void changed(Effect.RoleChanged effect) {
    isLeader = effect.role() == RoleName.LEADER;
    hashesByMember.clear();
  }

  /** Called when the known leader changes. */
  public void changed(Effect.LeaderChanged effect) {
    leader = effect.leader();
    nextReportNanos = Long.MIN_VALUE;
    logged.clear();
  }

  /** Called when the configuration changes. */
  public void changed(Effect.ConfigurationChanged effect) {
    configuration = effect.configuration();
  }

  /** Sends the hashes to the leader, once per election timeout. */
  public void afterTurn(long nowNanos) {
    turnNanos = nowNanos;
    if (unresolved != null
        && nowNanos - concludedNanos > UNRESOLVED_INTERVALS * reportIntervalNanos) {
      unresolved = null;
    }
    if (isLeader || leader == HardState.NONE || nowNanos < nextReportNanos) {
      return;
    }
    nextReportNanos = nowNanos + reportIntervalNanos;
    List<StateHash> hashes = own.all();
    if (!hashes.isEmpty()) {
      transport.send(leader, new PeerMessage.StateHashes(hashes));
    }
  }

  /**
   * Returns a current divergence in which no majority is known to agree, or null. May be called
   * from any thread.
   */
  public @Nullable Divergence unresolved() {
    return unresolved;
  }

  /** Handles the hashes that a member sent. */
  public void handle(long from, PeerMessage.StateHashes hashes) {
    if (isLeader && from != self) {
      hashesByMember.put(from, hashes.hashes());
      compare();
    }
  }

  /** Handles the leader's report of a divergence. */
  public void handle(long from, PeerMessage.StateDiffers differs) {
    Divergence divergence = differs.divergence();
    Long here = own.at(divergence.index());
    if (from == leader && here != null && here.equals(divergence.hashes().get(self))) {
      conclude(divergence);
    }
  }

  /**
   * Discards the hashes of a disconnected member, whose state may be different when it reconnects.
   */
  public void disconnected(long member) {
    hashesByMember.remove(member);
  }

  /** Fast path for the common case. */
  private boolean allAgree() {
    List<List<StateHash>> all = List.copyOf(hashesByMember.values());
    for (int i = 0; i < all.size(); i++) {
      for (int j = 0; j < i; j++) {
        if (!StateHash.agree(all.get(i), all.get(j))) {
          return false;
        }
      }
    }
    return true;
  }

  private void compare() {
    hashesByMember.put(self, own.all());
    if (allAgree()) {
      logged.clear();
      return;
    }
    TreeMap<Long, SortedMap<Long, Long>> byIndex = new TreeMap<>();
    hashesByMember.forEach((member, hashes) -> {
      for (StateHash each : hashes) {
        byIndex.computeIfAbsent(each.index(), none -> new TreeMap<>()).put(member, each.hash());
      }
    });
    Set<Pair> seen = new HashSet<>();
    Set<Long> decided = new HashSet<>();
    byIndex.forEach((index, hashes) -> {
      List<Pair> differing = differing(hashes);
      if (!differing.isEmpty()) {
        Long agreed = agreed(hashes);
        boolean isNew = seen.addAll(differing);
        boolean isDecided = decided.addAll(Divergence.divergedMembers(hashes, agreed));
        if (isNew || isDecided) {
          long lastEqual = lastEqual(byIndex.headMap(index), hashes.keySet());
          broadcast(new Divergence(lastEqual, index, hashes, agreed));
        }
      }
    });
    logged.retainAll(seen);
  }

  private static List<Pair> differing(SortedMap<Long, Long> hashes) {
    List<Pair> pairs = new ArrayList<>();
    hashes.forEach((one, hash) -> {
      hashes
          .tailMap(one)
          .forEach((other, another) -> {
            if (!hash.equals(another)) {
              pairs.add(new Pair(one, other));
            }
          });
    });
    return pairs;
  }

  /**
   * Returns the last index before the divergence at which all the given members had the same hash,
   * or 0.
   */
  private static long lastEqual(SortedMap<Long, SortedMap<Long, Long>> before, Set<Long> members) {
    long last = 0;
    for (Map.Entry<Long, SortedMap<Long, Long>> each : before.entrySet()) {
      Map<Long, Long> hashes = new HashMap<>(each.getValue());
      hashes.keySet().retainAll(members);
      if (hashes.size() == members.size() && new HashSet<>(hashes.values()).size() == 1) {
        last = each.getKey();
      }
    }
    return last;
  }

  private @Nullable Long agreed(Map<Long, Long> hashes) {
    for (Long hash : hashes.values()) {
      if (configuration.isQuorum(voter -> hash.equals(hashes.get(voter)))) {
        return hash;
      }
    }
    return null;
  }

  private void broadcast(Divergence divergence) {
    for (long member : divergence.hashes().keySet()) {
      if (member != self) {
        transport.send(member, new PeerMessage.StateDiffers(divergence));
      }
    }
    conclude(divergence);
  }

  private void conclude(Divergence divergence) {
    logOnce(divergence);
    unresolved = divergence.majorityHash() == null ? divergence : null;
    concludedNanos = turnNanos;
    if (divergence.divergedMembers().contains(self)) {
      lifecycle.fail(new DivergedException(self, divergence));
    }
  }

  /**
   * Reports a divergence only once per pair of members, since all their later hashes differ too.
   */
  private void logOnce(Divergence divergence) {
    if (!logged.addAll(differing(divergence.hashes()))) {
      return;
    }
    List<Long> diverged = divergence.divergedMembers();
    LOGGER.log(
        System.Logger.Level.ERROR,
        "member states have diverged: "
            + divergence.describe()
            + (divergence.majorityHash() == null
                ? "; no majority of the voters is known to agree, so no member will stop"
                : "; a majority agrees, so these members will stop: " + diverged));
    observers.diverged(divergence);
  }
}
