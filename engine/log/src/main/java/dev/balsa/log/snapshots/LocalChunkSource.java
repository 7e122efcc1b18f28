package dev.balsa.log.snapshots;

import dev.balsa.log.AsyncLogger;
import dev.balsa.log.DamagedSnapshotException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Looks up chunks by fingerprint in a local snapshot, which may be incomplete. Not thread-safe. */
final class LocalChunkSource implements Closeable {
  /*
   * Local chunks are only an optimization: a chunk that is unreadable or does not match its
   * fingerprint is treated as missing and is transferred. The file stays on disk until this source
   * is closed. "slots" is an open-addressing hash table of 1-based chunk numbers, with 0 for an
   * empty slot.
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

  /** Returns a source for the latest snapshot, or null if there is no readable snapshot. */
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
          "cannot reuse chunks of the latest local snapshot: " + unusable.getMessage());
      return null;
    }
  }

  /**
   * Returns a source for an incomplete snapshot.
   *
   * @param receiver the receiver of that snapshot, which is closed with the source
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

  /**
   * Returns the verified content of a chunk in another table, or null if it is not available
   * locally.
   */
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
          () -> "cannot reuse a local chunk: " + unreadable.getMessage());
      return null;
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
