package dev.balsa.node.snapshots;

import dev.balsa.core.Bytes;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.disk.ByteRange;
import dev.balsa.log.snapshots.SnapshotReceiver;
import dev.balsa.log.snapshots.Snapshots;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.log.statefiles.IncomingFiles;
import dev.balsa.log.statefiles.ListedFile;
import dev.balsa.log.statefiles.PinnedFiles;
import dev.balsa.node.PeerMessage.SnapshotChunkResponse;
import dev.balsa.node.PeerMessage.SnapshotSizes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Receives one member's offer of one snapshot: the stream, the list, and those files that the state
 * machine chooses and this member lacks. Positions are those of {@link SnapshotSizes}.
 */
final class IncomingTransfer {
  private record Missing(ListedFile file, long start) {}

  private final Snapshots snapshots;
  private final IncomingFiles files;
  private final SnapshotMeta meta;
  private final SnapshotSizes sizes;
  private final BinaryOperator<List<String>> choose;
  private final SnapshotReceiver stream;
  private final ByteBuffer list;
  private final Deque<Missing> missing = new ArrayDeque<>();

  /** Keeps this member's files, which its own jobs may replace during the transfer. */
  private @Nullable PinnedFiles own;

  private @Nullable FileList chosen;
  private long receivedBytes;
  private long reusedBytes;
  private long skippedBytes;

  /** Starts a transfer; see {@link dev.balsa.node.FileBackedState#choose}. */
  IncomingTransfer(
      Snapshots snapshots,
      SnapshotMeta meta,
      SnapshotSizes sizes,
      BinaryOperator<List<String>> choose)
      throws IOException {
    this.snapshots = snapshots;
    this.files = snapshots.files().incoming();
    this.meta = meta;
    this.sizes = sizes;
    this.choose = choose;
    this.list = ByteBuffer.allocate(sizes.listBytes());
    this.stream = snapshots.receive(meta, sizes.streamBytes());
  }

  /** Returns the number of bytes that this transfer has received. */
  long receivedBytes() {
    return receivedBytes;
  }

  /** Returns the number of bytes of the chosen files that were already on this disk. */
  long reusedBytes() {
    return reusedBytes;
  }

  /** Returns the number of offered bytes that are not needed, or no longer. */
  long presentBytes() {
    return receivedBytes + skippedBytes;
  }

  boolean isComplete() {
    return presentBytes() == sizes.totalBytes();
  }

  /** Returns the next ranges to receive, in order. */
  List<ByteRange> wanted() {
    if (receivedBytes < sizes.filesPosition()) {
      return List.of(new ByteRange(receivedBytes, sizes.filesPosition()));
    }
    List<ByteRange> ranges = new ArrayList<>();
    for (Missing each : missing) {
      long from = position(each);
      if (!ranges.isEmpty() && ranges.getLast().to() == from) {
        from = ranges.removeLast().from();
      } else if (ranges.size() == SnapshotChunkResponse.WANTED_MAX) {
        break;
      }
      ranges.add(new ByteRange(from, each.start() + each.file().sizeBytes()));
    }
    return List.copyOf(ranges);
  }

  private long position(Missing each) {
    return each.start() + files.writtenBytes(each.file());
  }

  /**
   * Writes the bytes of a chunk for as long as they are the next ones that are wanted.
   *
   * @throws CorruptSnapshotException if a part is corrupt; the transfer must then be closed
   */
  void write(long position, Bytes chunk) throws IOException {
    byte[] bytes = chunk.toArray();
    int done = 0;
    while (done < bytes.length && !isComplete() && position + done == nextPosition()) {
      done += writePart(bytes, done);
    }
  }

  private long nextPosition() {
    return missing.isEmpty() ? receivedBytes : position(missing.getFirst());
  }

  private int writePart(byte[] bytes, int offset) throws IOException {
    int length = bytes.length - offset;
    if (!stream.isComplete()) {
      length = (int) Math.min(length, sizes.streamBytes() - receivedBytes);
      stream.write(receivedBytes, ByteBuffer.wrap(bytes, offset, length));
    } else if (list.hasRemaining()) {
      length = Math.min(length, list.remaining());
      if (!list.put(bytes, offset, length).hasRemaining()) {
        select(FileList.decode(list.duplicate().flip(), meta, OfferedSnapshot.OWNER));
      }
    } else {
      ListedFile file = missing.getFirst().file();
      length = (int) Math.min(length, file.sizeBytes() - files.writtenBytes(file));
      if (files.write(file, bytes, offset, length)) {
        missing.removeFirst();
      }
    }
    receivedBytes += length;
    return length;
  }

  private void select(FileList offered) throws IOException {
    if (offered.sizeBytes() != sizes.filesBytes()) {
      throw new CorruptSnapshotException(
          FileList.fileName(meta), 0, "its files do not have " + sizes.filesBytes() + " bytes");
    }
    PinnedFiles pinned = snapshots.files().pinListed();
    own = pinned;
    IncomingFiles.Selection selection = files.select(meta, pinned.list(), offered, choose);
    chosen = selection.chosen();
    Set<ListedFile> wanted = Set.copyOf(selection.missing().files());
    long start = sizes.filesPosition();
    long wantedBytes = 0;
    for (ListedFile file : offered.files()) {
      if (wanted.contains(file) && file.sizeBytes() == 0) {
        files.write(file, new byte[0], 0, 0);
      } else if (wanted.contains(file)) {
        missing.add(new Missing(file, start));
        wantedBytes += file.sizeBytes() - files.writtenBytes(file);
      }
      start += file.sizeBytes();
    }
    skippedBytes = sizes.filesBytes() - wantedBytes;
    reusedBytes = selection.chosen().sizeBytes() - wantedBytes;
    snapshots.checkSpace(wantedBytes);
  }

  /** Returns whether the files have been chosen. */
  boolean hasChosen() {
    return chosen != null;
  }

  /** Returns the total size of the chosen files that have not arrived completely. */
  long missingBytes() {
    return missing.stream().mapToLong(each -> each.file().sizeBytes()).sum();
  }

  /**
   * Makes the complete snapshot this member's latest, unless it has a newer one.
   *
   * @throws CorruptSnapshotException if the stream is corrupt
   */
  void commit() throws IOException {
    stream.commit(chosen);
    files.clear();
  }

  /** Deletes the stream unless it was committed. The files that have arrived remain. */
  void close() throws IOException {
    if (own != null) {
      own.close();
    }
    stream.close();
  }
}
