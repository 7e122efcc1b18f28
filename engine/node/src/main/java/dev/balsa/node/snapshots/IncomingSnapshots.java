package dev.balsa.node.snapshots;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.DamagedSnapshotException;
import dev.balsa.log.disk.ByteRange;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotReceiver;
import dev.balsa.log.snapshots.Snapshots;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.turns.Observers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives snapshots from other members (§7), one at a time, preferring the newest. If the
 * connection breaks, the received chunks are retained for a while so that the transfer can resume.
 */
public final class IncomingSnapshots {
  /*
   * A snapshot is made durable only after the sender's term is. Otherwise a crash could leave it
   * alongside an older term, whose deposed leader has different entries at the same indexes.
   */

  /** A response to the sender of a snapshot. */
  record Reply(long to, SnapshotMeta meta, PeerMessage.SnapshotChunkResponse response) {}

  private record Source(long from, SnapshotMeta meta, long sizeBytes) {}

  private final SegmentedLog log;
  private final Snapshots snapshots;
  private final Observers observers;
  private final long silenceNanos;
  private @Nullable Source source;
  private @Nullable SnapshotReceiver receiver;
  private long lastChunkNanos;
  private long senderTerm;

  /**
   * Creates an idle receiver.
   *
   * @param observers notified of completed snapshots
   * @param silenceNanos the time without a chunk after which another member may send a snapshot
   *     that is not newer. The sender may have lost leadership, and the new leader may have no
   *     newer snapshot
   */
  IncomingSnapshots(SegmentedLog log, Observers observers, long silenceNanos) {
    this.log = log;
    this.snapshots = log.snapshots();
    this.observers = observers;
    this.silenceNanos = silenceNanos;
  }

  /**
   * Handles a chunk.
   *
   * @return the response to the sender, or null if the chunk is ignored
   * @throws IOException if the disk fails
   */
  @Nullable Reply handle(long from, PeerMessage.SnapshotChunk chunk, long nowNanos)
      throws IOException {
    SnapshotMeta meta = chunk.meta();
    SnapshotMeta newest = snapshots.newest();
    if (newest != null && newest.index() >= meta.index()) {
      return durable(new Source(from, meta, chunk.sizeBytes()));
    }
    Source offered = new Source(from, meta, chunk.sizeBytes());
    Source current = source;
    SnapshotReceiver into = receiver;
    if (into == null || !offered.equals(current)) {
      if (current != null
          && nowNanos - lastChunkNanos < silenceNanos
          && !supersedes(offered, current)) {
        return null;
      }
      if (chunk.sizeBytes() < Snapshots.SIZE_BYTES_MIN) {
        return null;
      }
      abort();
      into = snapshots.receive(meta, chunk.sizeBytes());
      source = offered;
      receiver = into;
    }
    lastChunkNanos = nowNanos;
    senderTerm = chunk.term();
    // The chunk's constructor has verified that it lies within the snapshot.
    if (!into.isComplete() && chunk.position() == into.position() && !write(into, chunk)) {
      return restart(offered);
    }
    return reply(offered, into, chunk.position() + chunk.bytes().length());
  }

  /**
   * Returns whether an offered snapshot supersedes the one being received. After a leader change,
   * two members may send the same snapshot and would otherwise keep restarting each other's
   * transfer.
   */
  private static boolean supersedes(Source offered, Source current) {
    long index = offered.meta().index();
    return index > current.meta().index()
        || (index == current.meta().index() && offered.from() == current.from());
  }

  private Reply reply(Source current, SnapshotReceiver into, long chunkEnd) throws IOException {
    if (into.isComplete() && log.durableTerm() >= senderTerm) {
      return commit(into) ? durable(current) : restart(current);
    }
    return new Reply(
        current.from(),
        current.meta(),
        new PeerMessage.SnapshotChunkResponse(
            current.meta().index(),
            chunkEnd,
            into.position(),
            into.isComplete()
                ? List.of()
                : List.of(new ByteRange(into.position(), into.sizeBytes())),
            false));
  }

  private static Reply durable(Source current) {
    return new Reply(
        current.from(),
        current.meta(),
        new PeerMessage.SnapshotChunkResponse(
            current.meta().index(), 0, current.sizeBytes(), List.of(), true));
  }

  /** Returns a response that makes the sender start over, because the chunks were deleted. */
  private static Reply restart(Source current) {
    return new Reply(
        current.from(),
        current.meta(),
        new PeerMessage.SnapshotChunkResponse(current.meta().index(), 0, 0, List.of(), false));
  }

  private boolean write(SnapshotReceiver into, PeerMessage.SnapshotChunk chunk) throws IOException {
    try {
      into.write(chunk.position(), ByteBuffer.wrap(chunk.bytes().toArray()));
      return true;
    } catch (DamagedSnapshotException damaged) {
      abort();
      return false;
    }
  }

  /**
   * Commits the snapshot and returns true, or deletes it and returns false if its checksum is
   * wrong.
   */
  private boolean commit(SnapshotReceiver complete) throws IOException {
    boolean valid = true;
    try {
      complete.commit();
      source = null;
      receiver = null;
    } catch (DamagedSnapshotException damaged) {
      valid = false;
      abort();
    }
    observers.snapshotArrived(
        new NodeEvent.SnapshotArrived(complete.meta(), complete.sizeBytes(), 0, valid));
    return valid;
  }

  /** Returns the time at which to abort a stalled transfer. */
  long deadlineNanos(long stallNanos) {
    return receiver == null ? Long.MAX_VALUE : lastChunkNanos + stallNanos;
  }

  /** Returns whether the transfer has received no chunk within the stall timeout. */
  boolean hasStalled(long nowNanos, long stallNanos) {
    return receiver != null && nowNanos - lastChunkNanos >= stallNanos;
  }

  /** Deletes the unfinished snapshot. */
  void abort() throws IOException {
    SnapshotReceiver partial = receiver;
    source = null;
    receiver = null;
    if (partial != null) {
      partial.close();
    }
  }
}
