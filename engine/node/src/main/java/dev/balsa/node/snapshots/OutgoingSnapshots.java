package dev.balsa.node.snapshots;

import dev.balsa.core.Event;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.statefiles.CorruptFileException;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.agents.ConsensusMessage;
import dev.balsa.node.agents.NodeContext;
import dev.balsa.node.agents.ReadFailures;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Sends snapshots to other members (§7), which share one rate limit. A failed read ends only its
 * transfer. Confined to the snapshotter.
 */
final class OutgoingSnapshots {
  private static final System.Logger LOGGER = AsyncLogger.of(OutgoingSnapshots.class);

  private final SegmentedLog log;
  private final SnapshotLimits limits;
  private final NodeContext context;
  private final ReadFailures readFailures;
  private final SendRate rate;
  private final NavigableMap<Long, OutgoingSnapshot> transfers = new TreeMap<>();
  private long servedLast;
  private long retentionCheckNanos = Long.MIN_VALUE;

  OutgoingSnapshots(
      SegmentedLog log, SnapshotLimits limits, NodeContext context, ReadFailures readFailures) {
    this.log = log;
    this.limits = limits;
    this.context = context;
    this.readFailures = readFailures;
    this.rate = new SendRate(limits.sending().sendBytesPerSecond());
  }

  boolean isSendingTo(long member) {
    return transfers.containsKey(member);
  }

  /** Starts to send the latest snapshot to a member, in place of any earlier one. */
  void begin(long to) throws IOException {
    OutgoingSnapshot before = transfers.remove(to);
    if (before != null) {
      before.close();
    }
    OfferedSnapshot offered;
    try {
      offered = new OfferedSnapshot(log.snapshots().openNewest());
    } catch (IOException e) {
      readFailures.tolerate("the snapshot", e, context.clock().nanos());
      long index = Objects.requireNonNull(log.snapshots().newest()).index();
      report(to, index, false);
      return;
    }
    transfers.put(
        to,
        new OutgoingSnapshot(
            to,
            log.durableTerm(),
            offered,
            limits.sending(),
            context.transport(),
            context.clock().nanos()));
  }

  void acknowledged(long from, PeerMessage.SnapshotChunkResponse response) throws IOException {
    OutgoingSnapshot transfer = transfers.get(from);
    if (transfer == null || transfer.meta().index() != response.index()) {
      return;
    }
    if (response.durable()) {
      end(from, true);
    } else {
      transfer.handleResponse(response, context.clock().nanos());
    }
  }

  /** Ends the transfer to a member, if there is one, and reports its outcome to the core. */
  void end(long to, boolean arrived) throws IOException {
    OutgoingSnapshot transfer = transfers.remove(to);
    if (transfer != null) {
      transfer.close();
      report(to, transfer.meta().index(), arrived);
    }
  }

  void abortAll() throws IOException {
    for (long to : List.copyOf(transfers.keySet())) {
      end(to, false);
    }
  }

  /** Sends what the rate and the windows allow, and returns the number of chunks. */
  int step(long stepStartNanos) throws IOException {
    long nowNanos = context.clock().nanos();
    for (OutgoingSnapshot transfer : List.copyOf(transfers.values())) {
      if (transfer.hasStalled(nowNanos)) {
        end(transfer.to(), false);
      } else {
        transfer.probeIfOverdue(nowNanos);
      }
    }
    limitRetention(nowNanos);
    int sent = 0;
    while (sendOne(stepStartNanos, nowNanos)) {
      sent++;
    }
    return sent;
  }

  /**
   * Aborts the transfers that retain too much of a disk that is low on space. The receiver keeps
   * the state files that have arrived, and is offered the latest snapshot next.
   */
  private void limitRetention(long nowNanos) throws IOException {
    if (transfers.isEmpty() || nowNanos < retentionCheckNanos) {
      return;
    }
    SnapshotLimits.Space space = limits.space();
    retentionCheckNanos = nowNanos + space.freeCheckMillis() * 1_000_000L;
    for (OutgoingSnapshot transfer : List.copyOf(transfers.values())) {
      long bytes = transfer.retainedBytes(log);
      if (bytes > space.lowSpaceRetainedBytes() && isLowOnSpace()) {
        LOGGER.log(
            System.Logger.Level.WARNING,
            ("aborted the snapshot transfer to member %d, which retained %d bytes while disk space"
                    + " is low. If this repeats, free disk space, write less, or raise the transfer"
                    + " rate")
                .formatted(transfer.to(), bytes));
        context.observers().snapshotTransferAborted();
        end(transfer.to(), false);
      }
    }
  }

  private boolean isLowOnSpace() {
    try {
      return log.isFull() || log.snapshots().freeBytes() < limits.space().freeBytesMin();
    } catch (IOException unknown) {
      // If the disk has failed, the next write reports it.
      return false;
    }
  }

  /** Sends a chunk to the next follower in round-robin order, if the rate limit allows. */
  private boolean sendOne(long stepStartNanos, long nowNanos) throws IOException {
    OutgoingSnapshot next = null;
    for (OutgoingSnapshot each : transfers.values()) {
      boolean isNext = next == null || (next.to() <= servedLast && each.to() > servedLast);
      if (isNext && each.canSend()) {
        next = each;
      }
    }
    if (next == null) {
      return false;
    }
    if (!rate.allows(nowNanos)) {
      transfers.values().forEach(held -> held.throttled(nowNanos));
      return false;
    }
    servedLast = next.to();
    try {
      rate.sent(next.send(nowNanos), stepStartNanos);
    } catch (CorruptFileException reportedForRepair) {
      end(next.to(), false);
    } catch (CorruptSnapshotException corrupt) {
      if (next.meta().equals(log.snapshots().newest())) {
        throw corrupt;
      }
      // The corrupt snapshot is obsolete, so the node can continue. The next attempt sends the
      // latest one.
      LOGGER.log(
          System.Logger.Level.WARNING,
          "stopped sending an old snapshot of entry "
              + next.meta().index()
              + ": "
              + corrupt.getMessage());
      end(next.to(), false);
    } catch (IOException e) {
      readFailures.tolerate("the snapshot", e, nowNanos);
      end(next.to(), false);
    }
    return true;
  }

  long deadlineNanos() {
    long deadline = Long.MAX_VALUE;
    for (OutgoingSnapshot transfer : transfers.values()) {
      deadline = Math.min(deadline, transfer.deadlineNanos());
      if (transfer.canSend()) {
        deadline = Math.min(deadline, rate.freeNanos());
      }
    }
    return deadline;
  }

  /** Releases the files of all transfers, without a report to the core. */
  void close() throws IOException {
    while (!transfers.isEmpty()) {
      transfers.pollFirstEntry().getValue().close();
    }
  }

  private void report(long to, long index, boolean arrived) {
    context
        .mailboxes()
        .consensus()
        .add(new ConsensusMessage.Done(new Event.SnapshotSent(to, index, arrived)));
  }
}
