package dev.balsa.simulator.invariants;

import dev.balsa.core.Effect;
import dev.balsa.core.Mark;
import dev.balsa.core.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * A lease remains safe even if the leader's clock is as slow, and the other clocks as fast, as the
 * settings allow (dissertation §6.4.1). {@link LeasesHold} uses the actual clocks of the run, which
 * rarely differ that much.
 */
final class LeaseAllowsForDrift implements Property {
  private final ObservedCluster cluster;
  private final long leaseNanos;

  /** For each leader, its local time at the last response from each follower. */
  private final PerMember<Map<Long, Long>> responses = new PerMember<>(HashMap::new);

  LeaseAllowsForDrift(ObservedCluster cluster, long electionNanos, int driftPermille) {
    this.cluster = cluster;
    this.leaseNanos = electionNanos * (1000 - driftPermille) / (1000 + driftPermille);
  }

  @Override
  public void hearing(Member member, Message message, long nowNanos) {
    if (message instanceof Message.AppendEntriesResponse response && response.promiseMillis() > 0) {
      responses.of(member).put(response.from(), nowNanos);
    }
  }

  @Override
  public void turned(Member member, long nowNanos, List<Effect> effects) {
    for (int i = 0; i < effects.size(); i++) {
      if (effects.get(i) instanceof Effect.Noted noted && noted.mark() == Mark.LEASE_READ) {
        granted(member, nowNanos);
      }
    }
  }

  private void granted(Member leader, long nowNanos) {
    LongPredicate bound =
        id -> {
          Long nanos = responses.of(leader).get(id);
          return id == leader.id || (nanos != null && nowNanos - nanos <= leaseNanos);
        };
    if (!Quorum.agrees(cluster.activeConfiguration(leader), bound)) {
      throw new InvariantViolation(
          "a lease tolerates clock drift",
          leader
              + " grants a lease read, but no majority has responded for "
              + leaseNanos / 1_000
              + " us");
    }
  }
}
