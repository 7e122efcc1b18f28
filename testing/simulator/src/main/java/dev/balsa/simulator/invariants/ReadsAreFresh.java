package dev.balsa.simulator.invariants;

import dev.balsa.core.Effect;
import dev.balsa.core.Event;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A read observes everything that was committed when the leader received it (dissertation §6.4,
 * §8). The leader must have committed an entry of its own term, and a majority must have confirmed
 * its leadership since the request.
 */
final class ReadsAreFresh implements Property {
  private final ObservedCluster cluster;
  private final Map<Long, Long> committedWhenAsked = new HashMap<>();

  ReadsAreFresh(ObservedCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void asking(Member member, Event request) {
    if (request instanceof Event.Read read) {
      committedWhenAsked.put(read.id(), cluster.committed.lastIndex());
    }
  }

  @Override
  public void turned(Member member, long nowNanos, List<Effect> effects) {
    for (int i = 0; i < effects.size(); i++) {
      if (effects.get(i) instanceof Effect.ReadReady ready) {
        Long committed = committedWhenAsked.remove(ready.id());
        if (committed != null && ready.readIndex() < committed) {
          throw new InvariantViolation(
              "a read observes all earlier commits",
              member
                  + " serves a read at entry "
                  + ready.readIndex()
                  + ", but entry "
                  + committed
                  + " was committed before the request");
        }
      } else if (effects.get(i) instanceof Effect.Refused rejected) {
        committedWhenAsked.remove(rejected.id());
      }
    }
  }
}
