package dev.balsa.node.snapshots;

import dev.balsa.core.Bytes;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.disk.ByteRange;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.Transport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sends a snapshot to one follower (§7): the chunks that the follower lacks, in order. Several
 * chunks may be in flight.
 *
 * <p>A missing response does not mean that chunks were lost, since they may be queued on a slow
 * link. A timeout therefore only triggers a one-byte probe, which queues behind them. Chunks are
 * resent when the response to the last message shows that they are missing.
 */
final class OutgoingSnapshot {
  /** The number of times per resend interval that a transfer checks for a missing connection. */
  private static final int CONNECTION_CHECKS = 10;

  private final long to;
  private final long term;
  private final OfferedSnapshot snapshot;
  private final SnapshotMeta meta;
  private final long sizeBytes;
  private final SnapshotLimits.Sending limits;
  private final Transport transport;
  private List<ByteRange> wanted;
  private boolean hasResponded;
  private boolean awaiting;
  private boolean probeDue;
  private boolean hasProbed;
  private long present;
  private long mostPresent;
  private long next;
  private long progressNanos;
  private long sentNanos;

  /** Starts a transfer. */
  OutgoingSnapshot(
      long to,
      long term,
      OfferedSnapshot snapshot,
      SnapshotLimits.Sending limits,
      Transport transport,
      long nowNanos) {
    this.to = to;
    this.term = term;
    this.snapshot = snapshot;
    this.meta = snapshot.meta();
    this.sizeBytes = snapshot.sizes().totalBytes();
    this.wanted = List.of(new ByteRange(0, snapshot.sizes().filesPosition()));
    this.limits = limits;
    this.transport = transport;
    this.progressNanos = nowNanos;
    this.sentNanos = nowNanos;
  }

  long to() {
    return to;
  }

  SnapshotMeta meta() {
    return meta;
  }

  /** Returns the disk space that a transfer of the latest snapshot would not need, in bytes. */
  long retainedBytes(SegmentedLog log) {
    SnapshotMeta newest = Objects.requireNonNull(log.snapshots().newest());
    long entryBytes = log.bytesAfter(meta.index()) - log.bytesAfter(newest.index());
    return entryBytes + snapshot.unlistedBytes(log.snapshots().files().directory());
  }

  /** Handles the follower's response. Chunks that the follower has or does not need are skipped. */
  void handleResponse(PeerMessage.SnapshotChunkResponse response, long nowNanos) {
    List<ByteRange> ranges = response.wanted();
    boolean fits = ranges.isEmpty() || ranges.getLast().to() <= sizeBytes;
    if (!fits || response.presentBytes() > sizeBytes) {
      return;
    }
    boolean answersProbe = hasProbed && response.chunkEnd() == next;
    hasResponded = true;
    awaiting = false;
    probeDue = false;
    hasProbed = false;
    sentNanos = nowNanos;
    // A response with less than before is outdated, unless the follower has dropped what it had,
    // for example because its disk was full. Only a probe restarts the transfer, or a follower that
    // keeps dropping it would cause a busy loop.
    if (response.presentBytes() < present && !answersProbe) {
      return;
    }
    wanted = ranges;
    present = response.presentBytes();
    if (present > mostPresent) {
      mostPresent = present;
      progressNanos = nowNanos;
    }
    if (response.chunkEnd() == next && !wanted.isEmpty()) {
      next = Math.min(next, wanted.getFirst().from());
    }
  }

  /** Probes the follower if its response is overdue. */
  void probeIfOverdue(long nowNanos) {
    if (nowNanos - sentNanos >= waitNanos()) {
      if (wanted.isEmpty()) {
        // The response to any chunk lists the chunks that are still missing.
        wanted = List.of(new ByteRange(0, Math.min(sizeBytes, limits.chunkBytes())));
        next = 0;
      }
      probeDue = unacknowledgedBytes() > 0;
      sentNanos = nowNanos;
    }
  }

  /**
   * Returns whether a chunk may be sent now. Only one chunk is sent before the first response,
   * which reports what the follower already has. That chunk waits for a connection, because a
   * follower that returns would otherwise wait for the next probe.
   */
  boolean canSend() {
    if (!hasStarted() && !transport.isConnected(to)) {
      return false;
    }
    long chunks = hasResponded ? limits.chunksInFlight() : 1;
    return probeDue
        || (nextRange() != null && unacknowledgedBytes() < limits.chunkBytes() * chunks);
  }

  private @Nullable ByteRange nextRange() {
    for (ByteRange range : wanted) {
      if (next < range.to()) {
        long from = Math.max(next, range.from());
        return new ByteRange(from, Math.min(range.to(), from + limits.chunkBytes()));
      }
    }
    return null;
  }

  /** Returns the number of unacknowledged bytes. */
  private long unacknowledgedBytes() {
    long bytes = 0;
    for (ByteRange range : wanted) {
      bytes += Math.max(0, Math.min(next, range.to()) - range.from());
    }
    return bytes;
  }

  /**
   * Sends the next chunk. Requires {@link #canSend}.
   *
   * @return the length of the chunk in bytes
   * @throws IOException if the snapshot cannot be read or is corrupt
   * @throws dev.balsa.log.statefiles.CorruptFileException if one of its files is corrupt
   */
  int send(long nowNanos) throws IOException {
    ByteRange range =
        probeDue ? new ByteRange(next - 1, next) : Objects.requireNonNull(nextRange());
    hasProbed = probeDue;
    probeDue = false;
    ByteBuffer chunk = ByteBuffer.allocate((int) (range.to() - range.from()));
    snapshot.read(range.from(), chunk);
    transport.send(
        to,
        new PeerMessage.SnapshotChunk(
            term, meta, snapshot.sizes(), range.from(), Bytes.wrap(chunk.array())));
    next = range.to();
    awaiting = true;
    sentNanos = nowNanos;
    return chunk.capacity();
  }

  /**
   * Called when the rate limit delays this transfer, so that the delay does not count as a stall.
   */
  void throttled(long nowNanos) {
    if (canSend() && !awaiting) {
      progressNanos = nowNanos;
      sentNanos = nowNanos;
    }
  }

  /** Returns whether the transfer has made no progress within the stall timeout. */
  boolean hasStalled(long nowNanos) {
    return nowNanos - progressNanos >= stallNanos();
  }

  long deadlineNanos() {
    return Math.min(sentNanos + waitNanos(), progressNanos + stallNanos());
  }

  private boolean hasStarted() {
    return hasResponded || next > 0;
  }

  private long waitNanos() {
    long resendNanos = limits.resendMillis() * 1_000_000L;
    return hasStarted() ? resendNanos : resendNanos / CONNECTION_CHECKS;
  }

  private long stallNanos() {
    return limits.stallMillis() * 1_000_000L;
  }

  void close() throws IOException {
    snapshot.close();
  }
}
