package dev.balsa.kv.history;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes to a store since its last compaction, ordered by revision and sub-revision.
 * Immutable.
 */
public final class History {
  /** The history of a new store. */
  public static final History EMPTY = startingAt(0);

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

  private History(
      HistoryChunk[] full, HistoryChunk last, int start, long compactRevision, long fullBytes) {
    this.full = full;
    this.last = last;
    this.start = start;
    this.compactRevision = compactRevision;
    this.fullBytes = fullBytes;
  }

  static History startingAt(long compactRevision) {
    return new History(new HistoryChunk[0], HistoryChunk.EMPTY, 0, compactRevision, 0);
  }

  /** Returns the oldest revision that can be read or watched, or 0 before the first compaction. */
  public long compactRevision() {
    return compactRevision;
  }

  /** Returns the number of changes. */
  public long size() {
    return end() - start;
  }

  /** Returns the memory used by the changes and the pairs that they replaced, in bytes. */
  public long sizeBytes() {
    return fullBytes + last.sizeBytes();
  }

  /** Returns the number of retained changes at and after a revision. */
  public long countFrom(long revision) {
    return end() - position(revision);
  }

  /**
   * Returns the retained changes at and after a revision, oldest first. To detect missing changes,
   * check {@link #compactRevision} first.
   */
  public ChangeCursor from(long revision) {
    return from(revision, 0);
  }

  /** Returns the retained changes from a position within a revision on, oldest first. */
  public ChangeCursor from(long revision, int sub) {
    return new Forward(position(revision, sub));
  }

  /** Returns the retained changes at and after a revision, newest first. */
  public ChangeCursor backwardTo(long revision) {
    int first = position(revision);
    return new ChangeCursor() {
      private int position = end();

      @Override
      public @Nullable Change next() {
        return position > first ? at(--position) : null;
      }
    };
  }

  /** Returns the changes of {@link #from(long)} as a lazy stream. */
  public Stream<Change> stream(long revision) {
    ChangeCursor changes = from(revision);
    return Stream.iterate(changes.next(), Objects::nonNull, previous -> changes.next());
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

  /** Returns this history with a change that follows all of its changes. */
  public History with(Change change) {
    HistoryChunk grown = last.with(change);
    if (grown.size() < CHUNK) {
      return new History(full, grown, start, compactRevision, fullBytes);
    }
    HistoryChunk[] more = Arrays.copyOf(full, full.length + 1);
    more[full.length] = grown;
    return new History(
        more, HistoryChunk.EMPTY, start, compactRevision, fullBytes + grown.sizeBytes());
  }

  /**
   * Drops whole chunks without reading them, and copies only those that contain the revision
   * itself.
   */
  public History compacted(long revision) {
    int first = position(revision);
    int lastTouched = position(revision + 1) / CHUNK;
    int dropped = first / CHUNK;
    HistoryChunk[] kept = Arrays.copyOfRange(full, dropped, full.length);
    long bytes = 0;
    for (int i = 0; i < kept.length; i++) {
      if (dropped + i <= lastTouched) {
        kept[i] = kept[i].compacted(revision);
      }
      bytes += kept[i].sizeBytes();
    }
    return new History(
        kept,
        lastTouched == full.length ? last.compacted(revision) : last,
        first % CHUNK,
        revision,
        bytes);
  }

  /** Returns the lowest revision after which the changes use at most the given number of bytes. */
  public long revisionThatLeaves(long bytes) {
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

  private int position(long revision) {
    return position(revision, 0);
  }

  /**
   * Returns the position of the first change at or after a revision. Searches from the end, where
   * watchers usually read.
   */
  private int position(long revision, int sub) {
    int high = end();
    int step = 1;
    while (high - step >= start && !at(high - step).precedes(revision, sub)) {
      high -= step;
      step *= 2;
    }
    int low = Math.max(start, high - step);
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (at(middle).precedes(revision, sub)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private final class Forward implements ChangeCursor {
    private int position;

    Forward(int position) {
      this.position = position;
    }

    @Override
    public @Nullable Change next() {
      return position < end() ? at(position++) : null;
    }

    @Override
    public boolean skip(KeyRange keys) {
      int chunk = position / CHUNK;
      if (chunk >= full.length || full[chunk].mayContain(keys, position % CHUNK)) {
        return false;
      }
      position = (chunk + 1) * CHUNK;
      return true;
    }
  }
}
