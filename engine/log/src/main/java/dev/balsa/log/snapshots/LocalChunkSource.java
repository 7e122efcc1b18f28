package dev.balsa.log.snapshots;

import dev.balsa.log.AsyncLogger;
import dev.balsa.log.DamagedSnapshotException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of a snapshot on this disk, complete or not, found by the fingerprints of another
 * snapshot. For one thread.
 */
final class LocalChunkSource implements Closeable {
  /*
   * These chunks are only an optimisation: one that cannot be read, or does not match its
   * fingerprint, counts as missing, and the sender sends it. The file stays on the disk until this
   * is closed. "slots" is a hash table with open addressing; it contains the numbers of the
   * chunks, from 1, and 0 for an empty slot.
   */
  private static final System.Logger LOGGER = AsyncLogger.of(LocalChunkSource.class);

  private final SnapshotScan scan;
  private final ChunkTable table;
  private final Closeable file;
  private final Fingerprint fingerprint = new Fingerprint();
  private final int[] slots;

  private LocalChunkSource(SnapshotScan scan, Closeable file) {
    this.scan = scan;
    this.table = scan.layout().table();
    this.file = file;
    this.slots = new int[Integer.highestOneBit(2 * table.size() + 1) * 2];
    for (int number = 0; number < table.size(); number++) {
      int slot = table.hash(number) & (slots.length - 1);
      while (slots[slot] != 0 && !table.same(slots[slot] - 1, table, number)) {
        slot = (slot + 1) & (slots.length - 1);
      }
      slots[slot] = number + 1;
    }
  }

  /** The chunks of the newest snapshot, or null if there is no readable one. */
  static @Nullable LocalChunkSource of(Snapshots snapshots) {
    if (snapshots.newest() == null) {
      return null;
    }
    try {
      SnapshotReader reader = snapshots.openNewest();
      return new LocalChunkSource(reader.scan(), reader);
    } catch (IOException unusable) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "no chunk is taken from the newest snapshot here: " + unusable.getMessage());
      return null;
    }
  }

  /**
   * The chunks of an unfinished snapshot.
   *
   * @param receiver the receiver of that snapshot; it is closed with this
   */
  static @Nullable LocalChunkSource of(SnapshotDraft draft, SnapshotReceiver receiver)
      throws IOException {
    try {
      return new LocalChunkSource(draft.scan(), receiver);
    } catch (DamagedSnapshotException unusable) {
      receiver.close();
      return null;
    }
  }

  /** The checked content of a chunk from another table, or null if it is not here. */
  @Nullable ByteBuffer content(ChunkTable wanted, int number) {
    int slot = wanted.hash(number) & (slots.length - 1);
    while (slots[slot] != 0 && !table.same(slots[slot] - 1, wanted, number)) {
      slot = (slot + 1) & (slots.length - 1);
    }
    if (slots[slot] == 0) {
      return null;
    }
    try {
      ByteBuffer content = scan.content(slots[slot] - 1);
      return wanted.has(number, fingerprint.of(content)) ? content : null;
    } catch (IOException unreadable) {
      LOGGER.log(
          System.Logger.Level.DEBUG,
          () -> "a chunk cannot be taken from here: " + unreadable.getMessage());
      return null;
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
