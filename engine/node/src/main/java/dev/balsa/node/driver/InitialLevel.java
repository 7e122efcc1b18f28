package dev.balsa.node.driver;

import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Event;
import dev.balsa.node.Build;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.UpgradeCheck;
import java.util.List;
import java.util.function.LongSupplier;

/** Raises the level of a new cluster, on its first leader. Confined to the consensus loop. */
final class InitialLevel {
  private final NodeSettings settings;
  private final LongSupplier ids;

  /** The lowest level of all builds that this leader has seen. */
  private int level = ClusterLevel.FIRST;

  private long retryNanos;

  InitialLevel(NodeSettings settings, LongSupplier ids) {
    this.settings = settings;
    this.ids = ids;
  }

  /** Called when this member, as leader, appends the first entry of the cluster. */
  void founded() {
    level = settings.build().highestLevel();
    retryNanos = Long.MAX_VALUE;
  }

  /** Called when the commit index advances, which a new leader must wait for. */
  void committed() {
    retryNanos = Long.MIN_VALUE;
  }

  /** Called after each turn in which this member is not the leader. */
  void notLeader() {
    level = ClusterLevel.FIRST;
  }

  boolean isPending() {
    return level > ClusterLevel.FIRST;
  }

  /** An older build that was seen once keeps the level down, because the operator may go back. */
  void raise(long nowNanos, UpgradeCheck check, List<Event> events) {
    for (Build build : check.builds().values()) {
      level = Math.min(level, build.highestLevel());
    }
    if (check.level() > ClusterLevel.FIRST) {
      level = ClusterLevel.FIRST;
    } else if (isPending() && check.available() >= level && nowNanos >= retryNanos) {
      retryNanos = nowNanos + settings.limits().timeouts().retryMillis() * 1_000_000L;
      events.add(new Event.RaiseLevel(ids.getAsLong(), level));
    }
  }
}
