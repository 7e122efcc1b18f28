package dev.balsa.log.segments;

import java.util.ArrayList;
import java.util.Arrays;

/**
 * The place of each entry of the log; takes four bytes of memory for each. Guarded by its user.
 *
 * <p>In each segment, the entries that still belong to the log have contiguous indexes, and these
 * ascend from segment to segment.
 */
final class EntryIndex {
  /** The entries of one segment. */
  static final class Part {
    private final long segmentId;
    private final String fileName;
    private long firstIndex;
    private int count;
    private int[] offsets = new int[64];

    private Part(long segmentId, long firstIndex) {
      this.segmentId = segmentId;
      this.fileName = SegmentHeader.fileName(segmentId);
      this.firstIndex = firstIndex;
    }

    /** Number of the segment. */
    long segmentId() {
      return segmentId;
    }

    /** Name of the segment's file. */
    String fileName() {
      return fileName;
    }

    /** The number of entries in the segment from an index on. */
    int countFrom(long index) {
      return (int) (firstIndex + count - index);
    }

    /** The offset of an entry's record. */
    int offsetOf(long index) {
      return offsets[(int) (index - firstIndex)];
    }

    /** The offset of the next entry's record, or of this one if it is the last. */
    private int endOffsetOf(long index) {
      return offsetOf(Math.min(index + 1, firstIndex + count - 1));
    }

    private void add(int offset) {
      if (count == offsets.length) {
        offsets = Arrays.copyOf(offsets, count + (count >> 1));
      }
      offsets[count++] = offset;
    }
  }

  private final ArrayList<Part> parts = new ArrayList<>();
  private long startIndex;
  private long lastIndex;

  /** Index of the entry before the first one. */
  long startIndex() {
    return startIndex;
  }

  /** The first segment with entries of the log, or the open one. */
  long neededSegmentId() {
    return parts.getFirst().segmentId;
  }

  /** The number of the open segment. */
  long openSegmentId() {
    return parts.getLast().segmentId;
  }

  /** Index of the last entry, that of the start if there is none. */
  long lastIndex() {
    return lastIndex;
  }

  /** Begins a segment; further entries belong to it. */
  void begin(long segmentId) {
    if (!parts.isEmpty()) {
      Part full = parts.getLast();
      full.offsets = Arrays.copyOf(full.offsets, full.count);
    }
    parts.add(new Part(segmentId, lastIndex + 1));
  }

  /** Adds an entry. If its index is not above the last one, truncates the log there first. */
  void add(long index, int offset) {
    if (index <= lastIndex) {
      cut(index);
    }
    parts.getLast().add(offset);
    lastIndex = index;
  }

  /** Moves the start of the log to an entry that it has. */
  void discard(long newStartIndex) {
    startIndex = newStartIndex;
    while (parts.size() > 1 && parts.get(1).firstIndex <= newStartIndex + 1) {
      parts.removeFirst();
    }
  }

  /** Empties the log and moves its start. */
  void reset(long newStartIndex) {
    startIndex = newStartIndex;
    lastIndex = newStartIndex;
    if (!parts.isEmpty()) {
      Part open = parts.getLast();
      parts.clear();
      open.firstIndex = newStartIndex + 1;
      open.count = 0;
      parts.add(open);
    }
  }

  /**
   * The highest index up to {@code upToIndex} with at least this many bytes of the files between
   * the two; the start of the log if there are fewer. {@code upToIndex} must be an entry of the
   * log.
   */
  long leaving(long bytes, long upToIndex) {
    long left = bytes;
    long end = upToIndex;
    for (int i = parts.size() - 1; i >= 0 && left > 0; i--) {
      Part part = parts.get(i);
      long first = Math.max(part.firstIndex, startIndex + 1);
      if (part.count > 0 && first <= end) {
        int endOffset = part.endOffsetOf(end);
        int bytesHere = endOffset - part.offsetOf(first);
        if (bytesHere >= left) {
          while (endOffset - part.offsetOf(end) < left) {
            end--;
          }
          return end - 1;
        }
        left -= bytesHere;
        end = first - 1;
      }
    }
    return end;
  }

  /** The part with an entry, which must belong to the log. */
  Part partOf(long index) {
    int low = 0;
    int high = parts.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (parts.get(middle).firstIndex <= index) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return parts.get(low);
  }

  private void cut(long index) {
    Part open = parts.removeLast();
    while (!parts.isEmpty() && parts.getLast().firstIndex >= index) {
      parts.removeLast();
    }
    if (open.firstIndex >= index) {
      if (!parts.isEmpty()) {
        parts.getLast().count = (int) (index - parts.getLast().firstIndex);
      }
      open.firstIndex = index;
      open.count = 0;
    } else {
      open.count = (int) (index - open.firstIndex);
    }
    parts.add(open);
  }
}
