package dev.balsa.node.snapshots;

import dev.balsa.core.CoreStatus;
import dev.balsa.core.HardState;
import dev.balsa.core.RoleName;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.files.CorruptFileException;
import dev.balsa.log.files.ListedFile;
import dev.balsa.log.files.StateDirectory;
import dev.balsa.log.snapshots.Snapshots;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.turns.NodeContext;
import dev.balsa.node.turns.Quota;
import dev.balsa.node.turns.Request;
import dev.balsa.node.turns.SnapshotterMessage;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a state that has a corrupt or missing file with another member's snapshot. Meanwhile,
 * the applier does not use the state machine. The log and the vote are intact, so the member keeps
 * its ID and continues to vote and acknowledge entries. Confined to the applier's thread.
 */
public final class Repair {
  /*
   * A command that reads a corrupt file may stop halfway, so a repair always ends with a restore.
   * The snapshot must include every applied entry, or clients would see the state go back.
   */
  private static final System.Logger LOGGER = AsyncLogger.of(Repair.class);

  private final long self;
  private final Snapshots snapshots;
  private final StateDirectory directory;
  private final Supplier<CoreStatus> status;
  private final NodeContext context;
  private final long retryNanos;
  private final Quota transfers = new Quota(1);
  private volatile @Nullable CorruptFileException cause;
  private long nextNanos;

  /**
   * Creates an inactive repair.
   *
   * @param status supplies the core's current status
   */
  public Repair(
      NodeSettings settings,
      Snapshots snapshots,
      Supplier<CoreStatus> status,
      NodeContext context) {
    this.self = settings.member();
    this.snapshots = snapshots;
    this.directory = snapshots.files().directory();
    this.status = status;
    this.context = context;
    this.retryNanos = settings.snapshots().sending().resendMillis() * 1_000_000L;
  }

  /** Returns whether the state must not be used. Thread-safe. */
  public boolean isActive() {
    return cause != null;
  }

  /**
   * Checks the files of the latest snapshot, which the state machine may not be using.
   *
   * @throws CorruptFileException if one of them is known to be corrupt
   */
  public void checkListed() {
    if (!snapshots.files().list().files().isEmpty()) {
      for (CorruptFileException each : directory.corruptFiles()) {
        if (directory.isListed(each.name())) {
          throw each;
        }
      }
    }
  }

  /** Starts a repair, unless one is active. */
  public void start(CorruptFileException found) {
    directory.report(found);
    if (cause == null) {
      cause = found;
      nextNanos = context.clock().nanos();
      context.observers().repairStarted();
      LOGGER.log(
          System.Logger.Level.WARNING,
          "member " + self + " needs another member's snapshot, because " + found.getMessage());
    }
  }

  /** Returns the error for a request that cannot wait until the repair has ended. */
  public NotDone rejection() {
    return new NotDone(
        NotDone.Reason.NO_LEADER,
        "member " + self + " is repairing a corrupt state file; try another member");
  }

  /**
   * Advances an active repair.
   *
   * @return the snapshot to restore, or null if this member has no suitable one yet
   * @throws UncheckedIOException if the cluster has no other member
   */
  public @Nullable SnapshotMeta step(long appliedIndex, long commitIndex, long nowNanos) {
    SnapshotMeta newest = snapshots.newest();
    long newestIndex = newest == null ? 0 : newest.index();
    boolean isDue = nowNanos >= nextNanos;
    if (isDue) {
      nextNanos = nowNanos + retryNanos;
    }
    if (newest != null && newestIndex >= appliedIndex && !snapshots.files().isCorrupt()) {
      return newestIndex <= commitIndex ? newest : null;
    }
    if (isDue) {
      request(Math.max(1, Math.max(appliedIndex, newestIndex)), nowNanos);
    }
    return null;
  }

  private void request(long index, long nowNanos) {
    CoreStatus now = status.get();
    List<Long> others =
        now.configuration().configuration().members().stream().filter(m -> m != self).toList();
    if (others.isEmpty()) {
      CorruptFileException found = Objects.requireNonNull(cause);
      String file = ListedFile.fileName(found.name());
      throw new UncheckedIOException(
          found.getMessage()
              + ". Its name in the data directory is "
              + file
              + ", and no other member has a copy. Restore a backup; see docs/server/backup.md.",
          new CorruptLogException(file, 0, 1, String.valueOf(found.getMessage())));
    }
    if (now.role() == RoleName.LEADER && transfers.tryAcquire(1)) {
      Request.TransferLeadership transfer =
          new Request.TransferLeadership(HardState.NONE, nowNanos + retryNanos, transfers);
      context.mailboxes().consensus().add(transfer);
    }
    PeerMessage.SnapshotRequest request = new PeerMessage.SnapshotRequest(index - 1);
    context.mailboxes().snapshotter().add(new SnapshotterMessage.Fetch(others, request));
  }

  /** Called when a snapshot has been restored, which ends any repair. */
  public void restored(long index) {
    if (cause != null) {
      cause = null;
      LOGGER.log(
          System.Logger.Level.INFO,
          "member " + self + " repaired its state with the snapshot of entry " + index);
    }
  }

  /** Returns the time of the next request of an active repair. */
  public long deadlineNanos() {
    return nextNanos;
  }
}
