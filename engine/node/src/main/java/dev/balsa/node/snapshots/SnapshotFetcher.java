package dev.balsa.node.snapshots;

import dev.balsa.core.HardState;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.snapshots.Snapshots;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.Witness;
import dev.balsa.node.turns.Mailbox;
import dev.balsa.node.turns.SnapshotterMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the log of a {@link Witness} short. A witness has no state to snapshot, so it fetches a
 * snapshot from another member when one is due, and then compacts its log. Confined to the
 * applier's thread.
 */
public final class SnapshotFetcher {
  /*
   * The witness requests a newer snapshot from each member in turn. A member that has none does not
   * respond, and the next member is tried after a timeout. The snapshot is transferred and checked
   * like one that a leader sends to a lagging follower. The log is not compacted until the snapshot
   * is durable.
   */
  private final long self;
  private final Snapshots snapshots;
  private final SnapshotPolicy policy;
  private final Mailbox<SnapshotterMessage> snapshotter;
  private final long timeoutNanos;
  private long compactedIndex;
  private long lastRequested = HardState.NONE;
  private long nextRequestNanos;

  /**
   * Creates a fetcher.
   *
   * @param policy decides when a snapshot is due
   */
  public SnapshotFetcher(
      NodeSettings settings,
      Snapshots snapshots,
      SnapshotPolicy policy,
      Mailbox<SnapshotterMessage> snapshotter,
      long nowNanos) {
    this.self = settings.member();
    this.snapshots = snapshots;
    this.policy = policy;
    this.snapshotter = snapshotter;
    this.timeoutNanos = settings.snapshots().sending().stallMillis() * 1_000_000L;
    this.nextRequestNanos = nowNanos;
  }

  /** Called when a snapshot has been restored. */
  public void restored(long index) {
    compactedIndex = Math.max(compactedIndex, index);
  }

  /**
   * Compacts the log up to a received snapshot, or requests a snapshot if one is due.
   *
   * @param members all members that have a log
   */
  public void step(long appliedIndex, List<Long> members, long nowNanos) {
    SnapshotMeta newest = snapshots.newest();
    if (newest != null && newest.index() > compactedIndex && newest.index() <= appliedIndex) {
      compactedIndex = newest.index();
      policy.begin();
      snapshotter.add(new SnapshotterMessage.Discard(appliedIndex));
    } else if (policy.isDue() && nowNanos >= nextRequestNanos) {
      nextRequestNanos = nowNanos + timeoutNanos;
      requestFromNext(members);
    }
  }

  private void requestFromNext(List<Long> members) {
    List<Long> others = new ArrayList<>(members);
    others.remove(self);
    if (others.isEmpty()) {
      return;
    }
    long after = lastRequested;
    lastRequested =
        others.stream().filter(each -> each > after).findFirst().orElse(others.getFirst());
    snapshotter.add(new SnapshotterMessage.Fetch(lastRequested, compactedIndex));
  }

  /** Returns the time at which to try the next member. */
  public long deadlineNanos() {
    return policy.isDue() ? nextRequestNanos : Long.MAX_VALUE;
  }
}
