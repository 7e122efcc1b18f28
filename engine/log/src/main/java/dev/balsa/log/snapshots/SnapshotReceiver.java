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
 * exist locally, in the latest snapshot or an incomplete one, are copied instead of transferred.
 * The snapshot takes effect on {@link #commit}; closing the receiver earlier deletes the file. An
 * interrupted transfer can resume with the {@link #missingRanges} ranges until this process exits.
 * Not thread-safe.
 */
public final class SnapshotReceiver implements Closeable {
  /*
   * The outline is received into memory first. All locally available chunks are then copied and
   * verified against their fingerprints. This fixes the set of missing chunks, which the sender
   * transfers in order, so no chunk is found missing later, when the sender may no longer have the
   * snapshot. Finally, the whole file is read back and verified.
   */

  /** The cost of a chunk lookup, expressed in copied bytes. */
  private static final int LOOKUP_COST_BYTES = 32;

  private final SnapshotDraft draft;
  private final SnapshotMeta meta;
  private final long sizeBytes;
  private final LogSettings settings;
  private final @Nullable Snapshots reused;
  private @Nullable SnapshotReceiver before;
  private final SnapshotOutline outline;
  private final BitSet copied = new BitSet();
  private final List<LocalChunkSource> localSources = new ArrayList<>();
  private ByteBuffer chunk = ByteBuffer.allocate(0);
  private int nextLookup;
  private long position;
  private long reusedBytes;
  private long receivedBytes;

  /**
   * Creates a receiver.
   *
   * @param reused the local snapshots, whose latest one supplies chunks, or null
   * @param before an incomplete snapshot that this one replaces and that also supplies chunks, or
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

  /** Returns the snapshot's last entry and the configuration at that entry. */
  public SnapshotMeta meta() {
    return meta;
  }

  /** Returns the size of the complete file. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** Returns the offset of the next expected byte, in transfer order. */
  public long position() {
    return position;
  }

  /** Returns the number of bytes received or copied so far. */
  public long presentBytes() {
    return receivedBytes + reusedBytes;
  }

  /** Returns the number of bytes copied from local snapshots. */
  public long reusedBytes() {
    return reusedBytes;
  }

  /**
   * Returns whether {@link #copyLocalChunks} has more to copy. No bytes can be written while it
   * does.
   */
  public boolean isCopying() {
    return !localSources.isEmpty();
  }

  /** Returns whether the file is complete. */
  public boolean isComplete() {
    return position == sizeBytes && !isCopying();
  }

  /**
   * Returns the missing ranges in order, or an empty list if they are not known yet.
   *
   * @param most the maximum number of ranges, at least 1
   */
  public List<ByteRange> missingRanges(int most) {
    List<ByteRange> wanted = new ArrayList<>();
    long from = position;
    while (!isCopying() && from < sizeBytes && wanted.size() < most) {
      ByteRange range = new ByteRange(from, endOfGap(from));
      wanted.add(range);
      from = nextMissing(range.to());
    }
    return wanted;
  }

  /**
   * Writes those bytes of the buffer that are still missing.
   *
   * @param at the transfer offset of the buffer's first byte; must equal {@link #position}
   * @throws IllegalArgumentException if the offset is wrong or the bytes extend past the end of the
   *     file
   * @throws IllegalStateException if {@link #isCopying} is true
   * @throws DamagedSnapshotException if the bytes are the start of a different snapshot
   * @throws DiskFullException if the disk is full; the snapshot is aborted and its file deleted
   * @throws IOException if an I/O error occurs or the receiver is closed
   */
  public void write(long at, ByteBuffer bytes) throws IOException {
    draft.rejectIfClosed();
    if (at != position || bytes.remaining() > sizeBytes - position) {
      throw new IllegalArgumentException(
          bytes.remaining()
              + " bytes at "
              + at
              + " do not fit at the expected position "
              + position
              + " in a snapshot of "
              + sizeBytes
              + " bytes");
    }
    if (isCopying()) {
      throw new IllegalStateException("the missing ranges of the snapshot are not known yet");
    }
    if (!outline.isComplete()) {
      takeOutline(bytes);
    }
    int length = (int) Math.min(bytes.remaining(), endOfGap(position) - position);
    if (length > 0 && !isCopying()) {
      ByteBuffer part = bytes.slice(bytes.position(), length);
      bytes.position(bytes.position() + length);
      draft.write(outline.layout().positionOf(position), part);
      receivedBytes += length;
      position = nextMissing(position + length);
    }
  }

  private void takeOutline(ByteBuffer bytes) throws IOException {
    int before = outline.length();
    try {
      outline.consume(bytes);
    } catch (DamagedSnapshotException damaged) {
      draft.close();
      throw damaged;
    }
    receivedBytes += outline.length() - before;
    position += outline.length() - before;
    if (outline.isComplete()) {
      SnapshotHeader header = outline.header().withOwner(settings.owner());
      draft.write(0, header.encode());
      draft.write(outline.layout().chunksEnd(), outline.tail());
      chunk = ByteBuffer.allocate(header.chunkBytes());
      openLocalSources();
    }
  }

  private void openLocalSources() throws IOException {
    boolean names = outline.layout().table().size() > 0;
    LocalChunkSource newest = reused != null && names ? LocalChunkSource.of(reused) : null;
    if (newest != null) {
      localSources.add(newest);
    }
    SnapshotReceiver partial = before;
    before = null;
    if (partial != null) {
      LocalChunkSource chunks =
          partial.outline.isComplete() ? LocalChunkSource.of(partial.draft, partial) : null;
      if (chunks != null && names) {
        localSources.add(chunks);
      } else {
        partial.close();
      }
    }
  }

  private void closeLocalSources() throws IOException {
    for (LocalChunkSource each : localSources) {
      each.close();
    }
    localSources.clear();
  }

  /**
   * Copies more chunks from local snapshots.
   *
   * @param bytesMax the number of bytes after which to return
   * @throws DiskFullException see {@link #write}
   * @throws IOException if a write fails; unreadable chunks are skipped
   */
  public void copyLocalChunks(int bytesMax) throws IOException {
    draft.rejectIfClosed();
    ChunkTable table = outline.layout().table();
    int left = bytesMax;
    while (isCopying() && left > 0) {
      ByteBuffer content = find(table);
      left -= LOOKUP_COST_BYTES;
      if (content != null) {
        left -= content.remaining();
        take(content);
      }
      nextLookup++;
      if (nextLookup == table.size()) {
        closeLocalSources();
        position = nextMissing(position);
      }
    }
  }

  private @Nullable ByteBuffer find(ChunkTable table) {
    for (LocalChunkSource each : localSources) {
      ByteBuffer content = each.content(table, nextLookup);
      if (content != null) {
        return content;
      }
    }
    return null;
  }

  private void take(ByteBuffer content) throws IOException {
    chunk.clear().position(SnapshotScan.CHUNK_HEAD_BYTES);
    chunk.put(content).flip();
    SnapshotScan.encodeChunkHead(chunk, nextLookup, new Checksum(meta.index(), meta.term()));
    int length = chunk.limit();
    draft.write(outline.layout().startOf(nextLookup), chunk);
    copied.set(nextLookup);
    reusedBytes += length;
  }

  /** Returns the end of the missing range that starts at a transfer offset. */
  private long endOfGap(long place) {
    if (!outline.isComplete()) {
      return sizeBytes;
    }
    SnapshotLayout layout = outline.layout();
    long number = layout.numberAt(layout.positionOf(place));
    int next = number < layout.table().size() ? copied.nextSetBit((int) number) : -1;
    return next < 0 ? sizeBytes : layout.placeOf(layout.startOf(next));
  }

  /** Returns the first missing transfer offset at or after the given one. */
  private long nextMissing(long place) {
    if (!outline.isComplete() || place == sizeBytes) {
      return place;
    }
    SnapshotLayout layout = outline.layout();
    long number = layout.numberAt(layout.positionOf(place));
    boolean has = number < layout.table().size() && copied.get((int) number);
    return has ? layout.placeOf(layout.startOf(copied.nextClearBit((int) number))) : place;
  }

  /**
   * Verifies and syncs the file, and replaces older snapshots with it. If a newer snapshot exists,
   * this one is deleted instead.
   *
   * @throws IllegalStateException if bytes are missing
   * @throws DamagedSnapshotException if the file is corrupt; the transfer must be restarted
   * @throws IOException if an I/O error occurs; the snapshot may or may not be present after a
   *     restart
   */
  public void commit() throws IOException {
    draft.rejectIfClosed();
    if (!isComplete()) {
      throw new IllegalStateException(
          "only " + presentBytes() + " of " + sizeBytes + " bytes of the snapshot are present");
    }
    draft.commit();
  }

  /** Deletes the file unless it was committed. Idempotent. */
  @Override
  public void close() throws IOException {
    closeLocalSources();
    if (before != null) {
      before.close();
      before = null;
    }
    draft.close();
  }
}
