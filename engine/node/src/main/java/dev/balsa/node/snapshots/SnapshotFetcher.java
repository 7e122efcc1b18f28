package dev.balsa.node.snapshots;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.snapshots.Snapshots;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.Witness;
import dev.balsa.node.turns.Mailbox;
import dev.balsa.node.turns.SnapshotterMessage;
import java.util.List;

/**
 * Keeps the log of a {@link Witness} short. A witness has no state to snapshot, so it fetches a
 * snapshot from another member when one is due, and then compacts its log. Confined to the
 * applier's thread.
 */
public final class SnapshotFetcher {
  /*
   * The witness repeats its request until a snapshot arrives; SnapshotSource selects the member. A
   * member that has no newer snapshot does not respond. If the state has files, that member is
   * asked to take one, because another member would have to send all of its files. The snapshot is
   * transferred and checked like one that a leader sends to a lagging follower. The log is not
   * compacted until the snapshot is durable.
   */
  private final long self;
  private final Snapshots snapshots;
  private final SnapshotPolicy policy;
  private final Mailbox<SnapshotterMessage> snapshotter;
  private final SnapshotLimits.Sending limits;
  private long compactedIndex;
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
    this.limits = settings.snapshots().sending();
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
      request(members, nowNanos);
    }
  }

  private void request(List<Long> members, long nowNanos) {
    boolean force = !snapshots.files().list().files().isEmpty();
    nextRequestNanos =
        nowNanos + (force ? limits.resendMillis() : limits.stallMillis()) * 1_000_000L;
    List<Long> others = members.stream().filter(member -> member != self).toList();
    if (!others.isEmpty()) {
      snapshotter.add(
          new SnapshotterMessage.Fetch(
              others, new PeerMessage.SnapshotRequest(compactedIndex, force)));
    }
  }

  /** Returns the time at which to repeat the request. */
  public long deadlineNanos() {
    return policy.isDue() ? nextRequestNanos : Long.MAX_VALUE;
  }
}
