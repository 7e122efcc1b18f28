package dev.balsa.node.snapshots;

import dev.balsa.core.HardState;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.snapshots.Snapshots;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.Witness;
import dev.balsa.node.turns.Mailbox;
import dev.balsa.node.turns.SnapshotMail;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the log of a {@link Witness} short. A witness has no state to snapshot, so it fetches a
 * snapshot from another member when one is due, and then compacts its log. Confined to the
 * applier's thread.
 */
public final class SnapshotFetching {
  /*
   * The witness requests a newer snapshot from each member in turn. A member that has none does not
   * respond, and the next member is tried after a timeout. The snapshot is transferred and checked
   * like one that a leader sends to a lagging follower. The log is not compacted until the snapshot
   * is durable.
   */
  private final long self;
  private final Snapshots snapshots;
  private final SnapshotPolicy policy;
  private final Mailbox<SnapshotMail> snapshotter;
  private final long patienceNanos;
  private long settledIndex;
  private long asked = HardState.NONE;
  private long askAtNanos;

  /**
   * Creates a fetcher.
   *
   * @param policy decides when a snapshot is due
   */
  public SnapshotFetching(
      NodeSettings settings,
      Snapshots snapshots,
      SnapshotPolicy policy,
      Mailbox<SnapshotMail> snapshotter,
      long nowNanos) {
    this.self = settings.member();
    this.snapshots = snapshots;
    this.policy = policy;
    this.snapshotter = snapshotter;
    this.patienceNanos = settings.snapshots().sending().stallMillis() * 1_000_000L;
    this.askAtNanos = nowNanos;
  }

  /** Called when a snapshot has been restored. */
  public void restored(long index) {
    settledIndex = Math.max(settledIndex, index);
  }

  /**
   * Compacts the log up to a received snapshot, or requests a snapshot if one is due.
   *
   * @param members all members that have a log
   */
  public void goOn(long appliedIndex, List<Long> members, long nowNanos) {
    SnapshotMeta newest = snapshots.newest();
    if (newest != null && newest.index() > settledIndex && newest.index() <= appliedIndex) {
      settledIndex = newest.index();
      policy.begin();
      snapshotter.add(new SnapshotMail.Discard(appliedIndex));
    } else if (policy.isDue() && nowNanos >= askAtNanos) {
      askAtNanos = nowNanos + patienceNanos;
      askNext(members);
    }
  }

  private void askNext(List<Long> members) {
    List<Long> others = new ArrayList<>(members);
    others.remove(self);
    if (others.isEmpty()) {
      return;
    }
    long after = asked;
    asked = others.stream().filter(each -> each > after).findFirst().orElse(others.getFirst());
    snapshotter.add(new SnapshotMail.Fetch(asked, settledIndex));
  }

  /** Returns the time at which to try the next member. */
  public long deadlineNanos() {
    return policy.isDue() ? askAtNanos : Long.MAX_VALUE;
  }
}
