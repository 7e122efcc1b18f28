package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.codec.SnapshotInput;
import dev.balsa.kv.codec.SnapshotOutput;
import dev.balsa.kv.requests.KeyValue;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The history in a snapshot. An instance is a history that was read and waits for the live pairs.
 */
final class HistorySnapshot {
  /*
   *   compact revision, number of changes
   *   for each change, the oldest first:
   *     revision minus that of the change before, sub, kind
   *     the replaced pair if there is one; else, for a deletion, the key
   *
   * The new pair of a put is not written here. It comes later, as a replaced or a live pair, and names
   * its change by revision and sub. So each pair is stored once, and reading searches for no key.
   */
  private static final int REPLACES = 1;
  private static final int PUTS = 2;

  private final SnapshotInput in;
  private final long compactRevision;
  private long[] revisions = new long[0];
  private int[] subs = new int[0];
  private @Nullable KeyValue[] befores = new KeyValue[0];
  private @Nullable KeyValue[] afters = new KeyValue[0];
  private final Map<Integer, Bytes> deletedKeys = new HashMap<>();
  private int size;
  private int unlinked;
  private long sizeBytes;

  static void write(History history, SnapshotOutput out) throws IOException {
    out.buffer().varint(history.compactRevision()).varint(history.size());
    long revision = history.compactRevision();
    for (Change change : history.from(0)) {
      KeyValue before = change.before();
      out.buffer().varint(change.revision() - revision).varint(change.sub());
      out.buffer().varint((before != null ? REPLACES : 0) | (change.after() != null ? PUTS : 0));
      if (before != null) {
        Snapshot.write(before, out);
      } else if (change.after() == null) {
        out.buffer().bytes(change.key());
      }
      out.flow();
      revision = change.revision();
    }
  }

  /** Reads a history, and reports its size so far after each change. */
  HistorySnapshot(SnapshotInput in, long storeRevision, LongConsumer sizeCheck) throws IOException {
    this.in = in;
    this.compactRevision = in.varint("the compact revision", 0, storeRevision);
    long count = in.varint("the number of changes", 0, Integer.MAX_VALUE);
    long revision = compactRevision;
    for (; size < count; size++) {
      if (size == revisions.length) {
        // A damaged count must cost no memory.
        grow((int) Math.min(count, 4L * size + 1024));
      }
      revision += in.varint("a step between revisions", 0, storeRevision - revision);
      revisions[size] = revision;
      subs[size] = (int) in.varint("a sub", 0, Integer.MAX_VALUE);
      long kind = in.varint("the kind of a change", 0, REPLACES | PUTS);
      unlinked += (kind & PUTS) != 0 ? 1 : 0;
      if ((kind & REPLACES) != 0) {
        KeyValue before = Snapshot.readPair(in, revision, Bytes.EMPTY);
        befores[size] = before;
        link(before);
        sizeBytes += before.heapBytes();
      } else if (kind == 0) {
        Bytes key = in.bytes("a key");
        deletedKeys.put(size, key);
        sizeBytes += KeyValue.arrayBytes(key.length());
      }
      sizeBytes += Change.OVERHEAD_BYTES;
      sizeCheck.accept(sizeBytes);
    }
  }

  long sizeBytes() {
    return sizeBytes;
  }

  private void grow(int capacity) {
    revisions = Arrays.copyOf(revisions, capacity);
    subs = Arrays.copyOf(subs, capacity);
    befores = Arrays.copyOf(befores, capacity);
    afters = Arrays.copyOf(afters, capacity);
  }

  /** Gives a pair to the change that wrote it, if that change is kept. */
  void link(KeyValue pair) {
    if (size == 0 || pair.modRevision() < revisions[0]) {
      return;
    }
    int low = 0;
    int high = size - 1;
    // The first guess is right if each revision has one change.
    int at = (int) Math.min(high, pair.modRevision() - revisions[0]);
    for (; low <= high; at = (low + high) >>> 1) {
      long order =
          revisions[at] != pair.modRevision()
              ? revisions[at] - pair.modRevision()
              : (long) subs[at] - pair.sub();
      if (order == 0) {
        afters[at] = pair;
        unlinked--;
        return;
      } else if (order < 0) {
        low = at + 1;
      } else {
        high = at - 1;
      }
    }
  }

  /** The history, once every live pair was linked. */
  History linked() throws IOException {
    if (unlinked != 0) {
      throw in.malformed("has a history that does not fit its pairs");
    }
    History history = History.startingAt(compactRevision);
    for (int i = 0; i < size; i++) {
      Bytes key = afters[i] == null ? deletedKeys.getOrDefault(i, Bytes.EMPTY) : Bytes.EMPTY;
      history = history.with(new Change(revisions[i], subs[i], key, befores[i], afters[i]));
    }
    return history;
  }
}
