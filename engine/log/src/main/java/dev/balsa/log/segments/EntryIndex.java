package dev.balsa.log.segments;

import java.util.ArrayList;
import java.util.Arrays;

/**
 * Maps each log entry to its file location, using four bytes of memory per entry. Requires external
 * synchronization.
 *
 * <p>The live entries of a segment have contiguous indexes, which ascend from one segment to the
 * next.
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

    long segmentId() {
      return segmentId;
    }

    String fileName() {
      return fileName;
    }

    /** Returns the number of entries in the segment at or after the index. */
    int countFrom(long index) {
      return (int) (firstIndex + count - index);
    }

    int offsetOf(long index) {
      return offsets[(int) (index - firstIndex)];
    }

    /** Returns the offset of the next entry's record, or of this entry's if it is the last. */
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

  /** Returns the index that precedes the first entry. */
  long startIndex() {
    return startIndex;
  }

  /** Returns the first segment with live entries, or the open segment if there is none. */
  long neededSegmentId() {
    return parts.getFirst().segmentId;
  }

  long openSegmentId() {
    return parts.getLast().segmentId;
  }

  /** Returns the last index, or the start index if the log is empty. */
  long lastIndex() {
    return lastIndex;
  }

  /** Starts a segment, to which subsequent entries belong. */
  void begin(long segmentId) {
    if (!parts.isEmpty()) {
      Part full = parts.getLast();
      full.offsets = Arrays.copyOf(full.offsets, full.count);
    }
    parts.add(new Part(segmentId, lastIndex + 1));
  }

  /** Adds an entry, first truncating any existing entries at or after its index. */
  void add(long index, int offset) {
    if (index <= lastIndex) {
      truncate(index);
    }
    parts.getLast().add(offset);
    lastIndex = index;
  }

  /** Moves the start of the log to an existing entry. */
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
   * Returns the highest index that leaves at least the given number of file bytes before {@code
   * upToIndex}, or the start index if there are fewer. {@code upToIndex} must be in the log.
   */
  long indexRetaining(long bytes, long upToIndex) {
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

  /** Returns the approximate number of file bytes after the entry at an index. */
  long bytesAfter(long index) {
    long bytes = 0;
    for (Part part : parts) {
      long first = Math.max(part.firstIndex, index + 1);
      long last = part.firstIndex + part.count - 1;
      if (first <= last) {
        bytes += part.offsetOf(last) - part.offsetOf(first);
      }
    }
    return bytes;
  }

  /** Returns the part that contains an entry, which must be in the log. */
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

  private void truncate(long index) {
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
