package dev.balsa.log.snapshots;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.DamagedSnapshotException;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.disk.ByteRange;
import dev.balsa.log.disk.Checksum;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives a snapshot from another member, in the order of {@link SnapshotReader#read}. Chunks that
 * this member already has, in its newest snapshot or in an unfinished one, are copied. The snapshot
 * is valid after {@link #commit}; closing it before deletes the file. An interrupted sender may
 * continue with the {@link #wanted} ranges, as long as this process runs. For one thread.
 */
public final class SnapshotReceiver implements Closeable {
  /*
   * First the outline arrives, in memory. Then all chunks that are on this disk are copied, each
   * checked against its fingerprint. After that it is certain which chunks are missing, and the
   * sender sends them in order. So a chunk never turns out to be missing later, when the sender
   * may not have the snapshot any more. In the end the whole file is read back and checked, as if
   * all of it had been sent.
   */

  /** The search for a missing chunk counts as much as copying this many bytes. */
  private static final int LOOK_BYTES = 32;

  private final SnapshotDraft draft;
  private final SnapshotMeta meta;
  private final long sizeBytes;
  private final LogSettings settings;
  private final @Nullable Snapshots reused;
  private @Nullable SnapshotReceiver before;
  private final SnapshotOutline outline;
  private final BitSet taken = new BitSet();
  private final List<LocalChunkSource> own = new ArrayList<>();
  private ByteBuffer chunk = ByteBuffer.allocate(0);
  private int looked;
  private long position;
  private long reusedBytes;
  private long receivedBytes;

  /**
   * Begins.
   *
   * @param reused the snapshots of this member, to copy chunks from the newest one, or null
   * @param before an unfinished snapshot that this one replaces, to copy its chunks as well, or
   *     null
   */
  public SnapshotReceiver(
      SnapshotDraft draft,
      SnapshotMeta meta,
      long sizeBytes,
      LogSettings settings,
      @Nullable Snapshots reused,
      @Nullable SnapshotReceiver before) {
    this.draft = draft;
    this.meta = meta;
    this.sizeBytes = sizeBytes;
    this.settings = settings;
    this.reused = reused;
    this.before = before;
    this.outline = new SnapshotOutline(meta, sizeBytes, settings.group());
  }

  /** The snapshot's last entry, and the configuration there. */
  public SnapshotMeta meta() {
    return meta;
  }

  /** The length of the complete file. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** The position of the next bytes, in the order in which they are sent. */
  public long position() {
    return position;
  }

  /** Bytes that are present, sent or copied. */
  public long presentBytes() {
    return receivedBytes + reusedBytes;
  }

  /** Bytes that were copied from this disk. */
  public long reusedBytes() {
    return reusedBytes;
  }

  /** Whether {@link #takeOwn} has more to copy; no bytes can be written until then. */
  public boolean isTaking() {
    return !own.isEmpty();
  }

  /** Whether the file is complete. */
  public boolean isComplete() {
    return position == sizeBytes && !isTaking();
  }

  /**
   * The missing ranges, in order; empty while they are not known.
   *
   * @param most number of ranges to return at most, from 1
   */
  public List<ByteRange> wanted(int most) {
    List<ByteRange> wanted = new ArrayList<>();
    long from = position;
    while (!isTaking() && from < sizeBytes && wanted.size() < most) {
      ByteRange range = new ByteRange(from, endOfGap(from));
      wanted.add(range);
      from = afterTaken(range.to());
    }
    return wanted;
  }

  /**
   * Writes the bytes of a buffer that are still missing.
   *
   * @param at position of the buffer's first byte, in the order in which the file is sent; must be
   *     {@link #position}
   * @throws IllegalArgumentException if it is not, or the bytes go beyond the end of the file
   * @throws IllegalStateException if {@link #isTaking}
   * @throws DamagedSnapshotException if they are the beginning of another snapshot
   * @throws DiskFullException if there is no room; the snapshot is then given up and its file
   *     deleted
   * @throws IOException if the disk fails, or the receiver was closed
   */
  public void write(long at, ByteBuffer bytes) throws IOException {
    draft.refuseIfClosed();
    if (at != position || bytes.remaining() > sizeBytes - position) {
      throw new IllegalArgumentException(
          bytes.remaining()
              + " bytes at "
              + at
              + " do not follow "
              + position
              + " of "
              + sizeBytes
              + " bytes of a snapshot");
    }
    if (isTaking()) {
      throw new IllegalStateException("what is missing of the snapshot is not known yet");
    }
    if (!outline.isWhole()) {
      takeOutline(bytes);
    }
    int length = (int) Math.min(bytes.remaining(), endOfGap(position) - position);
    if (length > 0 && !isTaking()) {
      ByteBuffer part = bytes.slice(bytes.position(), length);
      bytes.position(bytes.position() + length);
      draft.write(outline.layout().positionOf(position), part);
      receivedBytes += length;
      position = afterTaken(position + length);
    }
  }

  private void takeOutline(ByteBuffer bytes) throws IOException {
    int before = outline.length();
    try {
      outline.take(bytes);
    } catch (DamagedSnapshotException damaged) {
      draft.close();
      throw damaged;
    }
    receivedBytes += outline.length() - before;
    position += outline.length() - before;
    if (outline.isWhole()) {
      SnapshotHeader header = outline.header().withOwner(settings.owner());
      draft.write(0, header.encode());
      draft.write(outline.layout().chunksEnd(), outline.tail());
      chunk = ByteBuffer.allocate(header.chunkBytes());
      openOwn();
    }
  }

  private void openOwn() throws IOException {
    boolean names = outline.layout().table().size() > 0;
    LocalChunkSource newest = reused != null && names ? LocalChunkSource.of(reused) : null;
    if (newest != null) {
      own.add(newest);
    }
    SnapshotReceiver partial = before;
    before = null;
    if (partial != null) {
      LocalChunkSource chunks =
          partial.outline.isWhole() ? LocalChunkSource.of(partial.draft, partial) : null;
      if (chunks != null && names) {
        own.add(chunks);
      } else {
        partial.close();
      }
    }
  }

  private void closeOwn() throws IOException {
    for (LocalChunkSource each : own) {
      each.close();
    }
    own.clear();
  }

  /**
   * Copies further chunks from this disk.
   *
   * @param bytesMax bytes after which it pauses
   * @throws DiskFullException as {@link #write}
   * @throws IOException if a write fails; a chunk that cannot be read is not copied
   */
  public void takeOwn(int bytesMax) throws IOException {
    draft.refuseIfClosed();
    ChunkTable table = outline.layout().table();
    int left = bytesMax;
    while (isTaking() && left > 0) {
      ByteBuffer content = find(table);
      left -= LOOK_BYTES;
      if (content != null) {
        left -= content.remaining();
        take(content);
      }
      looked++;
      if (looked == table.size()) {
        closeOwn();
        position = afterTaken(position);
      }
    }
  }

  private @Nullable ByteBuffer find(ChunkTable table) {
    for (LocalChunkSource each : own) {
      ByteBuffer content = each.content(table, looked);
      if (content != null) {
        return content;
      }
    }
    return null;
  }

  private void take(ByteBuffer content) throws IOException {
    chunk.clear().position(SnapshotScan.CHUNK_HEAD_BYTES);
    chunk.put(content).flip();
    SnapshotScan.encodeChunkHead(chunk, looked, new Checksum(meta.index(), meta.term()));
    int length = chunk.limit();
    draft.write(outline.layout().startOf(looked), chunk);
    taken.set(looked);
    reusedBytes += length;
  }

  /** The end of the missing range that begins at a place. */
  private long endOfGap(long place) {
    if (!outline.isWhole()) {
      return sizeBytes;
    }
    SnapshotLayout layout = outline.layout();
    long number = layout.numberAt(layout.positionOf(place));
    int next = number < layout.table().size() ? taken.nextSetBit((int) number) : -1;
    return next < 0 ? sizeBytes : layout.placeOf(layout.startOf(next));
  }

  /** The first place from this one on with missing bytes. */
  private long afterTaken(long place) {
    if (!outline.isWhole() || place == sizeBytes) {
      return place;
    }
    SnapshotLayout layout = outline.layout();
    long number = layout.numberAt(layout.positionOf(place));
    boolean has = number < layout.table().size() && taken.get((int) number);
    return has ? layout.placeOf(layout.startOf(taken.nextClearBit((int) number))) : place;
  }

  /**
   * Checks the whole file, makes it durable, and replaces older snapshots with it. If a newer one
   * exists by now, this one is deleted instead.
   *
   * @throws IllegalStateException if bytes are missing
   * @throws DamagedSnapshotException if the file is damaged; it must then be sent again from the
   *     start
   * @throws IOException if the disk fails; the snapshot may be valid or not after the next start
   */
  public void commit() throws IOException {
    draft.refuseIfClosed();
    if (!isComplete()) {
      throw new IllegalStateException(
          "only " + presentBytes() + " of " + sizeBytes + " bytes of the snapshot are there");
    }
    draft.commit();
  }

  /** Deletes the file, unless it was committed. Idempotent. */
  @Override
  public void close() throws IOException {
    closeOwn();
    if (before != null) {
      before.close();
      before = null;
    }
    draft.close();
  }
}
