package dev.balsa.node.snapshots;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.DamagedSnapshotException;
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
   * Chunks that also occur in this member's latest snapshot are copied locally. Chunks of an
   * unfinished transfer are reused when a newer snapshot or another sender takes over. If the final
   * checksum is wrong after such reuse, later transfers use only the sender's chunks until one
   * succeeds, so that a disk that returns bad data cannot prevent the member from ever catching up.
   *
   * A snapshot is made durable only after the sender's term is. Otherwise a crash could leave it
   * alongside an older term, whose deposed leader has different entries at the same indexes.
   */

  /** The maximum number of bytes copied from the local snapshot in one turn. */
  public static final int COPIED_BYTES_MAX = 4 << 20;

  /** A response to the sender of a snapshot. */
  record Reply(long to, SnapshotMeta meta, PeerMessage.SnapshotChunkResponse response) {}

  private record Source(long from, SnapshotMeta meta, long sizeBytes) {}

  private final SegmentedLog log;
  private final Snapshots snapshots;
  private final Observers observers;
  private final long silenceNanos;
  private @Nullable Source source;
  private @Nullable SnapshotReceiver receiver;
  private boolean reuses = true;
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
   * @return the response to the sender, or null if the chunk is ignored or {@link #copyLocalChunks}
   *     will respond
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
      if (!reuses) {
        abort();
      }
      into = snapshots.receive(meta, chunk.sizeBytes(), reuses, receiver);
      source = offered;
      receiver = into;
    }
    lastChunkNanos = nowNanos;
    senderTerm = chunk.term();
    if (into.isCopying()) {
      return null;
    }
    // The chunk's constructor has verified that it lies within the snapshot.
    if (!into.isComplete() && chunk.position() == into.position() && !write(into, chunk)) {
      return restart(offered);
    }
    return into.isCopying()
        ? null
        : reply(offered, into, chunk.position() + chunk.bytes().length());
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

  /**
   * Copies a limited amount of data from the local snapshot.
   *
   * @return the response to the sender, or null if there was nothing to copy
   * @throws IOException if the disk fails
   */
  @Nullable Reply copyLocalChunks(long nowNanos) throws IOException {
    SnapshotReceiver into = receiver;
    Source current = source;
    if (into == null || current == null || !into.isCopying()) {
      return null;
    }
    lastChunkNanos = nowNanos;
    into.copyLocalChunks(COPIED_BYTES_MAX);
    return reply(current, into, 0);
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
            into.presentBytes(),
            into.missingRanges(PeerMessage.SnapshotChunkResponse.WANTED_MAX),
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
      reuses = true;
      source = null;
      receiver = null;
    } catch (DamagedSnapshotException damaged) {
      valid = false;
      reuses = complete.reusedBytes() == 0;
      abort();
    }
    observers.snapshotArrived(
        new NodeEvent.SnapshotArrived(
            complete.meta(),
            complete.presentBytes() - complete.reusedBytes(),
            complete.reusedBytes(),
            valid));
    return valid;
  }

  /** Returns the time at which to resume copying or to abort a stalled transfer. */
  long deadlineNanos(long stallNanos) {
    if (receiver == null) {
      return Long.MAX_VALUE;
    }
    return receiver.isCopying() ? lastChunkNanos : lastChunkNanos + stallNanos;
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
