package dev.balsa.kv;

import dev.balsa.core.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * Up to {@link #CHANGES_MAX} consecutive changes of a {@link History}. Immutable to its readers.
 */
final class HistoryChunk {
  /*
   * A chunk shares its array with the chunks that grow out of it, and reads only its own beginning.
   * Two chunks may grow out of one, since any thread may try a write on a view. The first claims
   * the next slot, and the second copies the array.
   */

  static final int CHANGES_MAX = 1024;
  static final HistoryChunk EMPTY = new HistoryChunk(new Change[0], 0, 0, 0);

  private static final VarHandle SLOTS = MethodHandles.arrayElementVarHandle(Change[].class);

  /**
   * With 16 bits for a key, of which it sets 4 in one word, the filter errs about once in 200
   * questions.
   */
  private static final int FILTER_WORDS = CHANGES_MAX / 4;

  private final Change[] changes;
  private final int size;
  private final long sizeBytes;
  private final long hash;

  /** A Bloom filter of the keys. The first reader makes it, so writes do not pay for it. */
  private volatile long @Nullable [] filter;

  private HistoryChunk(Change[] changes, int size, long sizeBytes, long hash) {
    this.changes = changes;
    this.size = size;
    this.sizeBytes = sizeBytes;
    this.hash = hash;
  }

  int size() {
    return size;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  long hash() {
    return hash;
  }

  Change get(int slot) {
    return changes[slot];
  }

  HistoryChunk with(Change change) {
    Change[] grown = changes;
    if (size == grown.length || !SLOTS.compareAndSet(grown, size, (Change) null, change)) {
      grown = new Change[Math.min(CHANGES_MAX, 2 * size + 8)];
      System.arraycopy(changes, 0, grown, 0, size);
      grown[size] = change;
    }
    return new HistoryChunk(
        grown, size + 1, sizeBytes + change.sizeBytes(), hash + change.contentHash());
  }

  /** A copy in which the slots of changes before a revision are empty. */
  HistoryChunk compacted(long revision) {
    Change[] kept = new Change[size];
    long keptBytes = sizeBytes;
    long keptHash = hash;
    for (int i = 0; i < size; i++) {
      Change change = changes[i];
      if (change == null || change.revision() > revision) {
        kept[i] = change;
        continue;
      }
      keptBytes -= change.sizeBytes();
      keptHash -= change.contentHash();
      if (change.revision() == revision) {
        kept[i] = change.compacted();
        keptBytes += kept[i].sizeBytes();
        keptHash += kept[i].contentHash();
      }
    }
    return new HistoryChunk(kept, size, keptBytes, keptHash);
  }

  static long keyHash(Bytes key) {
    return ContentHash.mixed(ContentHash.add(0, key));
  }

  /** False only if no change has a key with this {@link #keyHash}. */
  boolean mayHave(long keyHash) {
    long[] words = filter;
    if (words == null) {
      words = new long[FILTER_WORDS];
      for (int i = 0; i < size; i++) {
        if (changes[i] != null) {
          long each = keyHash(changes[i].key());
          words[word(each)] |= bits(each);
        }
      }
      filter = words;
    }
    return (~words[word(keyHash)] & bits(keyHash)) == 0;
  }

  private static int word(long keyHash) {
    return (int) (keyHash >>> 32) & (FILTER_WORDS - 1);
  }

  private static long bits(long keyHash) {
    return (1L << keyHash)
        | (1L << (keyHash >>> 6))
        | (1L << (keyHash >>> 12))
        | (1L << (keyHash >>> 18));
  }
}
