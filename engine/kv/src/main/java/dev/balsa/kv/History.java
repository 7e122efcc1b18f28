package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * The changes to a store since its last compaction, ordered by revision and sub-revision.
 * Immutable.
 */
public final class History {
  static final History EMPTY = startingAt(0);

  private static final int CHUNK = HistoryChunk.CHANGES_MAX;

  /*
   * Positions count slots from the start of the first chunk. Chunk boundaries differ on members
   * that restored a snapshot, so no response may depend on a position.
   */
  private final HistoryChunk[] full;
  private final HistoryChunk last;
  private final int start;
  private final long compactRevision;
  private final long fullBytes;
  private final long fullHash;

  private History(
      HistoryChunk[] full,
      HistoryChunk last,
      int start,
      long compactRevision,
      long fullBytes,
      long fullHash) {
    this.full = full;
    this.last = last;
    this.start = start;
    this.compactRevision = compactRevision;
    this.fullBytes = fullBytes;
    this.fullHash = fullHash;
  }

  static History startingAt(long compactRevision) {
    return new History(new HistoryChunk[0], HistoryChunk.EMPTY, 0, compactRevision, 0, 0);
  }

  /** Returns the oldest revision that can be read or watched, or 0 before the first compaction. */
  public long compactRevision() {
    return compactRevision;
  }

  /** Returns the number of changes. */
  public int size() {
    return end() - start;
  }

  /** Returns the memory used by the changes and the pairs that they replaced, in bytes. */
  public long sizeBytes() {
    return fullBytes + last.sizeBytes();
  }

  /**
   * Returns the retained changes at and after a revision, as an immutable random-access list. Takes
   * logarithmic time and copies nothing. To detect missing changes, check {@link #compactRevision}
   * first.
   */
  public Suffix from(long revision) {
    return new Suffix(position(revision));
  }

  /** Returns the memory used by the changes through a revision, in bytes. */
  public long sizeBytesThrough(long revision) {
    long bytes = 0;
    int end = position(revision + 1);
    for (int i = 0; i < end / CHUNK; i++) {
      bytes += full[i].sizeBytes();
    }
    for (int position = Math.max(start, end - end % CHUNK); position < end; position++) {
      bytes += at(position).sizeBytes();
    }
    return bytes;
  }

  long hash() {
    return fullHash + last.hash() + ContentHash.mixed(compactRevision);
  }

  History with(Change change) {
    HistoryChunk grown = last.with(change);
    if (grown.size() < CHUNK) {
      return new History(full, grown, start, compactRevision, fullBytes, fullHash);
    }
    HistoryChunk[] more = Arrays.copyOf(full, full.length + 1);
    more[full.length] = grown;
    return new History(
        more,
        HistoryChunk.EMPTY,
        start,
        compactRevision,
        fullBytes + grown.sizeBytes(),
        fullHash + grown.hash());
  }

  /**
   * Drops whole chunks without reading them, and copies only those that contain the revision
   * itself.
   */
  History compacted(long revision) {
    int first = position(revision);
    int lastTouched = position(revision + 1) / CHUNK;
    int dropped = first / CHUNK;
    HistoryChunk[] kept = Arrays.copyOfRange(full, dropped, full.length);
    long bytes = 0;
    long hash = 0;
    for (int i = 0; i < kept.length; i++) {
      if (dropped + i <= lastTouched) {
        kept[i] = kept[i].compacted(revision);
      }
      bytes += kept[i].sizeBytes();
      hash += kept[i].hash();
    }
    return new History(
        kept,
        lastTouched == full.length ? last.compacted(revision) : last,
        first % CHUNK,
        revision,
        bytes,
        hash);
  }

  /** Returns the lowest revision after which the changes use at most the given number of bytes. */
  long revisionThatLeaves(long bytes) {
    long left = sizeBytes();
    int position = start;
    for (int i = 0; i < full.length && left - full[i].sizeBytes() > bytes; i++) {
      left -= full[i].sizeBytes();
      position = (i + 1) * CHUNK;
    }
    long revision = compactRevision;
    for (; left > bytes; position++) {
      left -= at(position).sizeBytes();
      revision = at(position).revision();
    }
    return revision;
  }

  /** Returns the first change to a key after a revision, or null if there is none. */
  public @Nullable Change firstAfter(long revision, Bytes key) {
    long keyHash = HistoryChunk.keyHash(key);
    int first = position(revision + 1);
    for (int chunk = first / CHUNK; chunk <= full.length; chunk++) {
      Change found = chunk(chunk).first(key, keyHash, Math.max(0, first - chunk * CHUNK));
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  private int end() {
    return full.length * CHUNK + last.size();
  }

  private Change at(int position) {
    return chunk(position / CHUNK).get(position % CHUNK);
  }

  private HistoryChunk chunk(int number) {
    return number < full.length ? full[number] : last;
  }

  /**
   * Returns the position of the first change at or after a revision. Searches from the end, where
   * watchers usually read.
   */
  private int position(long revision) {
    int high = end();
    int step = 1;
    while (high - step >= start && at(high - step).revision() >= revision) {
      high -= step;
      step *= 2;
    }
    int low = Math.max(start, high - step);
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (at(middle).revision() < revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** The changes from some revision on. */
  public final class Suffix extends AbstractList<Change> implements RandomAccess {
    private final int first;

    private Suffix(int first) {
      this.first = first;
    }

    /**
     * Skips up to 1,024 changes that are known to be outside a range, in amortized constant time.
     *
     * @return the index of the next change that may be in the range, which may be {@code index}
     */
    public int skip(int index, KeyRange keys) {
      int chunk = (first + index) / CHUNK;
      return chunk < full.length && !full[chunk].mayContain(keys, (first + index) % CHUNK)
          ? (chunk + 1) * CHUNK - first
          : index;
    }

    @Override
    public Change get(int index) {
      return at(first + Objects.checkIndex(index, size()));
    }

    @Override
    public int size() {
      return end() - first;
    }
  }
}
