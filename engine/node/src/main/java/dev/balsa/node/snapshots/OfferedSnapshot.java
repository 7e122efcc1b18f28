package dev.balsa.node.snapshots;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.snapshots.SnapshotReader;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.log.statefiles.ListedFile;
import dev.balsa.log.statefiles.StateDirectory;
import dev.balsa.log.statefiles.StateFiles;
import dev.balsa.node.PeerMessage.SnapshotSizes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Reads a snapshot for a transfer, as the sequence of bytes that {@link SnapshotSizes} describes.
 * Its files are pinned until it is closed.
 */
final class OfferedSnapshot {
  /** The owner of a list in transit. */
  static final long OWNER = 0;

  private final SnapshotReader reader;
  private final ByteBuffer list;
  private final SnapshotSizes sizes;
  private final NavigableMap<Long, ListedFile> filesByStart = new TreeMap<>();

  /*
   * The receiver verifies each file, but only this member can have its corrupt copy repaired. The
   * checksum covers the bytes from checkedFrom, the start of a file, to checkedTo.
   */
  private final CRC32C checksum = new CRC32C();
  private long checkedFrom = -1;
  private long checkedTo;

  OfferedSnapshot(SnapshotReader reader) {
    FileList files = reader.files().list();
    this.reader = reader;
    this.list = reader.hasFiles() ? files.encode(reader.meta(), OWNER) : ByteBuffer.allocate(0);
    this.sizes = new SnapshotSizes(reader.sizeBytes(), list.limit(), files.sizeBytes());
    long start = sizes.filesPosition();
    for (ListedFile file : files.files()) {
      filesByStart.put(start, file);
      start += file.sizeBytes();
    }
  }

  SnapshotMeta meta() {
    return reader.meta();
  }

  SnapshotSizes sizes() {
    return sizes;
  }

  /** Returns the size of the files that this member has replaced, but must keep for the offer. */
  long unlistedBytes(StateDirectory directory) {
    return filesByStart.values().stream()
        .filter(file -> !directory.isListed(file.name()))
        .mapToLong(ListedFile::sizeBytes)
        .sum();
  }

  /**
   * Fills an empty buffer, which must not extend past the end.
   *
   * @throws IOException if the stream cannot be read or is corrupt
   * @throws dev.balsa.log.statefiles.CorruptFileException if a file is corrupt
   */
  void read(long position, ByteBuffer into) throws IOException {
    while (into.hasRemaining()) {
      long at = position + into.position();
      if (at < sizes.streamBytes()) {
        reader.read(at, into);
      } else if (at < sizes.filesPosition()) {
        int offset = (int) (at - sizes.streamBytes());
        into.put(list.slice(offset, Math.min(into.remaining(), list.limit() - offset)));
      } else {
        readFile(at, into);
      }
    }
  }

  private void readFile(long at, ByteBuffer into) {
    Map.Entry<Long, ListedFile> entry = Objects.requireNonNull(filesByStart.floorEntry(at));
    long start = entry.getKey();
    ListedFile file = entry.getValue();
    long end = Math.min(at + into.remaining(), start + file.sizeBytes());
    ByteBuffer part = into.slice(into.position(), (int) (end - at));
    StateFiles files = reader.files().files();
    files.read(file.name(), at - start, part);
    into.position(into.position() + part.limit());
    if (at == start) {
      checksum.reset();
      checkedFrom = start;
      checkedTo = start;
    }
    if (checkedFrom == start && at <= checkedTo && checkedTo < end) {
      checksum.update(part.position((int) (checkedTo - at)));
      checkedTo = end;
      if (end == start + file.sizeBytes() && (int) checksum.getValue() != file.checksum()) {
        throw files.corrupt(file.name(), "it does not match its checksum");
      }
    }
  }

  void close() throws IOException {
    reader.close();
  }
}
