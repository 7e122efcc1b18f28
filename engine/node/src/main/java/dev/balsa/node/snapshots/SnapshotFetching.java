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
 * Keeps the log of a {@link Witness} short. A witness has no state to freeze, so it fetches a
 * snapshot from another member when one is due, and then deletes the log up to there. Used by the
 * applier's thread.
 */
public final class SnapshotFetching {
  /*
   * The witness asks one member after the other for a snapshot newer than its own. A member
   * without one does not answer, and after a timeout the next one is asked. The snapshot arrives
   * in the same way as one that a leader sends to a follower far behind, and with the same checks.
   * Until it is durable, the log stays complete.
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
   * Creates it before any request.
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

  /** The log begins after a restored snapshot. */
  public void restored(long index) {
    settledIndex = Math.max(settledIndex, index);
  }

  /**
   * Deletes the log up to a snapshot that has arrived, or asks for a snapshot if one is due.
   *
   * @param members all members with a log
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

  /** When to ask the next member. */
  public long deadlineNanos() {
    return policy.isDue() ? askAtNanos : Long.MAX_VALUE;
  }
}
