package dev.balsa.node.snapshots;

import dev.balsa.core.Bytes;
import dev.balsa.core.CoreStatus;
import dev.balsa.core.Event;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.snapshots.Snapshots;
import dev.balsa.log.statefiles.CorruptFileException;
import dev.balsa.log.statefiles.CorruptFileException.Evidence;
import dev.balsa.log.statefiles.ListedFile;
import dev.balsa.log.statefiles.StateDirectory;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.RepairStatus;
import dev.balsa.node.RepairStatus.Phase;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.agents.ApplierMessage;
import dev.balsa.node.agents.ConsensusMessage;
import dev.balsa.node.agents.Mailbox;
import dev.balsa.node.agents.NodeContext;
import dev.balsa.node.agents.SnapshotterMessage;
import dev.balsa.node.statefiles.AppliedFiles;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a member does about state files that it cannot read. Confined to the applier's
 * thread.
 *
 * <p>The log and the vote are intact, so the member keeps its ID, votes and stores entries. It also
 * applies entries and serves reads, except for those that need a damaged part. It tries three
 * remedies, each only if the previous one has not helped:
 *
 * <ol>
 *   <li>It reads the file again, and never stops doing so. This needs no other member.
 *   <li>It {@linkplain dev.balsa.node.FileBackedState#rebuild rebuilds} the file with parts from
 *       other members, which may have damage in other places.
 *   <li>It restores the snapshot of a member without damage. The snapshot must include every
 *       applied entry, or clients would see the state go back, so the member stops applying
 *       entries, but only while some member says that it can send one, and the transfer makes
 *       progress (see {@link SnapshotSource}).
 * </ol>
 */
public final class Repair {
  private static final System.Logger LOGGER = AsyncLogger.of(Repair.class);

  /** The delay before a blocked applier tries again doubles from this fraction of the interval. */
  private static final int FIRST_DELAYS_PER_INTERVAL = 64;

  /** A sole member whose applier needs corrupt data stops after this many intervals. */
  private static final int INTERVALS_BEFORE_STOP = 2;

  /** If rebuilt files do not unblock the applier for this long, a snapshot may. */
  private static final int INTERVALS_BEFORE_SNAPSHOT = 30;

  private final long self;
  private final Snapshots snapshots;
  private final StateDirectory directory;
  private final AppliedFiles files;
  private final Supplier<CoreStatus> core;
  private final NodeContext context;
  private final long intervalNanos;
  private final long silenceNanos;

  /** The members that can send a snapshot, and when they last said so. */
  private final Map<Long, Long> sources = new TreeMap<>();

  /** The error that keeps the applier from making progress, if any. */
  private @Nullable CorruptFileException blocker;

  private long blockedNanos;
  private long retryNanos;
  private long requestNanos;
  private int reportedFiles;
  private volatile @Nullable RepairStatus status;

  /**
   * Creates an inactive repair.
   *
   * @param core supplies the core's current status
   */
  public Repair(
      NodeSettings settings,
      Snapshots snapshots,
      AppliedFiles files,
      Supplier<CoreStatus> core,
      NodeContext context) {
    this.self = settings.member();
    this.snapshots = snapshots;
    this.directory = snapshots.files().directory();
    this.files = files;
    this.core = core;
    this.context = context;
    this.intervalNanos = settings.snapshots().sending().resendMillis() * 1_000_000L;
    this.silenceNanos = intervalNanos + settings.snapshots().sending().stallMillis() * 1_000_000L;
    Mailbox<ApplierMessage> applier = context.mailboxes().applier();
    Mailbox<SnapshotterMessage> snapshotter = context.mailboxes().snapshotter();
    directory.onCorruption(() -> {
      applier.add(ApplierMessage.CorruptionFound.INSTANCE);
      snapshotter.add(SnapshotterMessage.Wake.INSTANCE);
    });
  }

  /** Returns the current problem, or null if there is none. Thread-safe. */
  public @Nullable RepairStatus status() {
    return status;
  }

  /** Returns whether the applier has had to stop, as of the last {@link #step}. */
  public boolean isStalled() {
    RepairStatus now = status;
    return now != null && now.isStalled();
  }

  /** Returns whether the applier must still wait before it repeats a failed read. */
  public boolean isBackingOff() {
    return blocker != null && context.clock().nanos() < retryNanos;
  }

  /** Returns whether a snapshot is wanted even if it has no entries that have not been applied. */
  public boolean isFetchingSnapshot() {
    RepairStatus now = status;
    return now != null && now.phase() == Phase.FETCHING_SNAPSHOT;
  }

  /** Returns whether no rebuild has helped, and no member has offered a snapshot. */
  public boolean isWaitingForCopy() {
    RepairStatus now = status;
    return now != null && now.phase() == Phase.WAITING_FOR_COPY;
  }

  /** Called when the applier has failed to read a file. */
  public void blocked(CorruptFileException error, long nowNanos) {
    directory.report(error);
    blockedNanos = blocker == null ? nowNanos : blockedNanos;
    blocker = error;
    retryNanos =
        nowNanos
            + Math.clamp(
                nowNanos - blockedNanos, intervalNanos / FIRST_DELAYS_PER_INTERVAL, intervalNanos);
  }

  /** Called when the applier has made progress, or has had nothing to do. */
  public void unblocked() {
    blocker = null;
  }

  /** Records whether another member could send a snapshot. */
  public void sourceAnswered(long member, boolean canSend, long nowNanos) {
    if (!canSend) {
      sources.remove(member);
    } else if (sources.put(member, nowNanos) == null) {
      // The other answers arrive meanwhile, so that the choice does not depend on their order.
      requestNanos = Math.min(requestNanos, nowNanos + intervalNanos / 8);
    }
  }

  /** Returns the error for a request that cannot wait until the repair has ended. */
  public NotDone rejection() {
    return new NotDone(
        NotDone.Reason.NO_LEADER,
        "member " + self + " is repairing a corrupt state file; try another member");
  }

  /**
   * Starts, advances or ends a repair.
   *
   * @return a snapshot that the applier must restore now, or null
   * @throws UncheckedIOException if the applier needs corrupt data of which there is no other copy
   */
  public @Nullable SnapshotMeta step(long appliedIndex, long commitIndex, long nowNanos) {
    List<CorruptFileException> reported = reported();
    if (reported.size() < reportedFiles) {
      files.recovered();
    }
    reportedFiles = reported.size();
    CorruptFileException worst =
        reported.stream().max(Comparator.comparing(CorruptFileException::evidence)).orElse(blocker);
    if (worst == null) {
      publish(null);
      return null;
    }
    Phase phase =
        reported.isEmpty() || worst.evidence() == Evidence.READ_FAILED
            ? Phase.RETRYING
            : remedy(reported, appliedIndex, nowNanos);
    SnapshotMeta newest = snapshots.newest();
    long newestIndex = newest == null ? 0 : newest.index();
    boolean needsSnapshot = phase == Phase.FETCHING_SNAPSHOT || phase == Phase.WAITING_FOR_COPY;
    boolean hasSnapshot =
        needsSnapshot
            && newest != null
            && newestIndex >= appliedIndex
            && !snapshots.files().isCorrupt();
    boolean restores = hasSnapshot && newestIndex <= commitIndex;
    if (nowNanos >= requestNanos) {
      requestNanos = nowNanos + intervalNanos;
      if (needsSnapshot && !hasSnapshot) {
        request(appliedIndex, Math.max(1, Math.max(appliedIndex, newestIndex)));
      }
    }
    phase = restores ? Phase.FETCHING_SNAPSHOT : phase;
    publish(
        new RepairStatus(
            phase,
            String.valueOf(worst.getMessage()),
            blocker != null || phase == Phase.FETCHING_SNAPSHOT));
    return restores ? newest : null;
  }

  /** Returns the errors of the files that this member needs. */
  private List<CorruptFileException> reported() {
    List<CorruptFileException> all = directory.corruptFiles();
    String needed = blocker == null ? "" : blocker.name();
    return all.isEmpty()
        ? all
        : all.stream()
            .filter(each ->
                directory.isListed(each.name())
                    || files.uses(each.name())
                    || each.name().equals(needed))
            .toList();
  }

  private Phase remedy(List<CorruptFileException> reported, long appliedIndex, long nowNanos) {
    long blockedIntervals = blocker == null ? 0 : (nowNanos - blockedNanos) / intervalNanos;
    List<Long> others = others();
    if (others.isEmpty()) {
      if (blocker != null
          && blocker.evidence() == Evidence.WRONG_CONTENTS
          && blockedIntervals >= INTERVALS_BEFORE_STOP) {
        throw stop(blocker, appliedIndex);
      }
      return Phase.NO_OTHER_MEMBER;
    }
    boolean canRebuild = blockedIntervals < INTERVALS_BEFORE_SNAPSHOT;
    for (CorruptFileException each : reported) {
      if (each.evidence() != Evidence.READ_FAILED) {
        boolean isRebuilding = files.rebuild(each.name(), others);
        canRebuild &= isRebuilding;
      }
    }
    sources
        .entrySet()
        .removeIf(source ->
            !others.contains(source.getKey()) || nowNanos - source.getValue() > silenceNanos);
    if (canRebuild) {
      return Phase.REBUILDING;
    }
    return sources.isEmpty() ? Phase.WAITING_FOR_COPY : Phase.FETCHING_SNAPSHOT;
  }

  private List<Long> others() {
    return core.get().configuration().configuration().members().stream()
        .filter(m -> m != self)
        .toList();
  }

  private static UncheckedIOException stop(CorruptFileException error, long appliedIndex) {
    String file = ListedFile.fileName(error.name());
    return new UncheckedIOException(
        ("cannot continue after entry %d, because %s. Its name in the data directory is %s,"
                + " and no other member has a copy. Restore a backup or salvage the data; see"
                + " docs/server/backup.md.")
            .formatted(appliedIndex, error.getMessage(), file),
        new CorruptLogException(file, 0, 1, String.valueOf(error.getMessage())));
  }

  private void request(long appliedIndex, long snapshotIndex) {
    for (long other : others()) {
      context.transport().send(other, new PeerMessage.RepairRequest(appliedIndex, Bytes.EMPTY));
    }
    if (!sources.isEmpty()) {
      context
          .mailboxes()
          .snapshotter()
          .add(
              new SnapshotterMessage.Fetch(
                  List.copyOf(sources.keySet()),
                  new PeerMessage.SnapshotRequest(snapshotIndex - 1)));
    }
  }

  private void publish(@Nullable RepairStatus next) {
    RepairStatus before = status;
    if (before == null && next == null) {
      return;
    }
    boolean wasStalled = isStalled();
    status = next;
    if (isStalled() != wasStalled) {
      context
          .mailboxes()
          .consensus()
          .add(new ConsensusMessage.Done(new Event.Stalled(!wasStalled)));
    }
    if (next == null) {
      sources.clear();
      LOGGER.log(System.Logger.Level.INFO, "member " + self + " can read all of its state files");
    } else if (before == null || before.phase() != next.phase()) {
      LOGGER.log(System.Logger.Level.WARNING, "member " + self + ": " + next.text());
      if (next.isDamaged() && (before == null || !before.isDamaged())) {
        context.observers().repairStarted();
      }
    }
  }

  /** Returns the time of the next step or attempt. */
  public long deadlineNanos() {
    if (status == null) {
      return Long.MAX_VALUE;
    }
    return blocker == null || isFetchingSnapshot()
        ? requestNanos
        : Math.min(requestNanos, retryNanos);
  }
}
