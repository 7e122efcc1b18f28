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
 * Receives a snapshot from another member (§7): one at a time, the newest one offered. When the
 * connection breaks, the chunks stay for a while, so that the transfer can continue.
 */
public final class SnapshotReceiving {
  /*
   * Chunks that this member's newest snapshot also has are copied from there. Chunks of an
   * unfinished transfer are reused when a newer snapshot, or another sender, takes over. If the
   * checksum of the complete snapshot is wrong after such copying, the next transfers use only the
   * sender's chunks, until one succeeds: a disk that returns wrong bytes must not keep a member
   * from catching up for ever.
   *
   * A snapshot becomes durable only after the sender's term has. Otherwise a crash could leave it
   * beside an older term, whose deposed leader has other entries at the same indexes.
   */

  /** Bytes copied from the own snapshot in one turn, at most. */
  public static final int TAKEN_BYTES_MAX = 4 << 20;

  /** An answer to the sender of a snapshot. */
  record Answer(long to, SnapshotMeta meta, PeerMessage.SnapshotChunkResponse response) {}

  private record Source(long from, SnapshotMeta meta, long sizeBytes) {}

  private final SegmentedLog log;
  private final Snapshots snapshots;
  private final Observers observers;
  private final long silenceNanos;
  private @Nullable Source source;
  private @Nullable SnapshotReceiver receiver;
  private boolean reuses = true;
  private long heardNanos;
  private long senderTerm;

  /**
   * Creates it before any transfer.
   *
   * @param observers are told of complete snapshots
   * @param silenceNanos time without a chunk after which another member may send a snapshot that is
   *     not newer: the sender may have lost leadership, and the next leader may have no newer
   *     snapshot
   */
  SnapshotReceiving(SegmentedLog log, Observers observers, long silenceNanos) {
    this.log = log;
    this.snapshots = log.snapshots();
    this.observers = observers;
    this.silenceNanos = silenceNanos;
  }

  /**
   * Handles a chunk.
   *
   * @return the answer to the sender; null if the chunk is not wanted, or if the answer comes from
   *     {@link #goOn}
   * @throws IOException if the disk fails
   */
  @Nullable Answer take(long from, PeerMessage.SnapshotChunk chunk, long nowNanos)
      throws IOException {
    SnapshotMeta meta = chunk.meta();
    SnapshotMeta newest = snapshots.newest();
    if (newest != null && newest.index() >= meta.index()) {
      return durable(new Source(from, meta, chunk.sizeBytes()));
    }
    Source offered = new Source(from, meta, chunk.sizeBytes());
    Source present = source;
    SnapshotReceiver into = receiver;
    if (into == null || !offered.equals(present)) {
      if (present != null
          && nowNanos - heardNanos < silenceNanos
          && !takesThePlace(offered, present)) {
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
    heardNanos = nowNanos;
    senderTerm = chunk.term();
    if (into.isTaking()) {
      return null;
    }
    // The chunk's constructor has checked that it lies in the snapshot.
    if (!into.isComplete() && chunk.position() == into.position() && !write(into, chunk)) {
      return nothing(offered);
    }
    return into.isTaking()
        ? null
        : answer(offered, into, chunk.position() + chunk.bytes().length());
  }

  /**
   * Whether a snapshot that is offered replaces one that is still being sent. If leadership moves,
   * two members may send the same snapshot, and would undo each other's work.
   */
  private static boolean takesThePlace(Source offered, Source present) {
    long index = offered.meta().index();
    return index > present.meta().index()
        || (index == present.meta().index() && offered.from() == present.from());
  }

  /**
   * Copies from the own snapshot, for a bounded time.
   *
   * @return the answer to the sender; null if there was nothing to copy
   * @throws IOException if the disk fails
   */
  @Nullable Answer goOn(long nowNanos) throws IOException {
    SnapshotReceiver into = receiver;
    Source present = source;
    if (into == null || present == null || !into.isTaking()) {
      return null;
    }
    heardNanos = nowNanos;
    into.takeOwn(TAKEN_BYTES_MAX);
    return answer(present, into, 0);
  }

  private Answer answer(Source present, SnapshotReceiver into, long chunkEnd) throws IOException {
    if (into.isComplete() && log.durableTerm() >= senderTerm) {
      return commit(into) ? durable(present) : nothing(present);
    }
    return new Answer(
        present.from(),
        present.meta(),
        new PeerMessage.SnapshotChunkResponse(
            present.meta().index(),
            chunkEnd,
            into.presentBytes(),
            into.wanted(PeerMessage.SnapshotChunkResponse.WANTED_MAX),
            false));
  }

  private static Answer durable(Source present) {
    return new Answer(
        present.from(),
        present.meta(),
        new PeerMessage.SnapshotChunkResponse(
            present.meta().index(), 0, present.sizeBytes(), List.of(), true));
  }

  /** Tells the sender to begin again, because the chunks were deleted. */
  private static Answer nothing(Source present) {
    return new Answer(
        present.from(),
        present.meta(),
        new PeerMessage.SnapshotChunkResponse(present.meta().index(), 0, 0, List.of(), false));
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

  /** Completes the snapshot. Returns whether its checksum is right; if not, deletes it. */
  private boolean commit(SnapshotReceiver complete) throws IOException {
    boolean whole = true;
    try {
      complete.commit();
      reuses = true;
      source = null;
      receiver = null;
    } catch (DamagedSnapshotException damaged) {
      whole = false;
      reuses = complete.reusedBytes() == 0;
      abort();
    }
    observers.snapshotArrived(
        new NodeEvent.SnapshotArrived(
            complete.meta(),
            complete.presentBytes() - complete.reusedBytes(),
            complete.reusedBytes(),
            whole));
    return whole;
  }

  /** When to continue copying, or to give up because no chunk comes. */
  long deadlineNanos(long stallNanos) {
    if (receiver == null) {
      return Long.MAX_VALUE;
    }
    return receiver.isTaking() ? heardNanos : heardNanos + stallNanos;
  }

  /** Whether no chunk has come for so long that the transfer is given up. */
  boolean hasStalled(long nowNanos, long stallNanos) {
    return receiver != null && nowNanos - heardNanos >= stallNanos;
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
