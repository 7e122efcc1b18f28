package dev.balsa.log.listing;

import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.CorruptLogException;

/** An item found in the files of a log. Items are reported in file order. */
public sealed interface LogItem {
  /** Returns the file name. */
  String file();

  /** Returns the byte position in the file. */
  long offset();

  /**
   * The start of a segment.
   *
   * @param firstIndex the log's last index plus one when the segment was started
   * @param hardState the term and vote at that time
   * @param start the start of the log at that time
   * @param owner the ID of the data directory that wrote the segment
   */
  record SegmentStart(
      String file, long offset, long firstIndex, HardState hardState, LogId start, long owner)
      implements LogItem {}

  /** A change of term or vote. */
  record HardStateChanged(String file, long offset, HardState hardState) implements LogItem {}

  /**
   * An appended entry.
   *
   * @param truncates whether the entry truncated the log, because its index was not above the last
   *     index
   */
  record EntryAppended(String file, long offset, Entry entry, boolean truncates)
      implements LogItem {}

  /**
   * A move of the log's start past an entry that a snapshot covers.
   *
   * @param resets whether the log did not contain that entry and was therefore emptied
   */
  record StartMoved(String file, long offset, LogId start, boolean resets) implements LogItem {}

  /** A complete snapshot. */
  record SnapshotFound(String file, long offset, SnapshotMeta meta, long sizeBytes)
      implements LogItem {}

  /**
   * A corrupt snapshot that the log does not need; it is deleted at the next start.
   *
   * @param reason a short description of the corruption
   */
  record UnusableSnapshot(String file, long offset, String reason) implements LogItem {}

  /** The end mark of a segment that is followed by another one. */
  record SegmentEnd(String file, long offset, String nextFile) implements LogItem {}

  /** A torn write, which was never acknowledged and is removed at the next start. */
  record TornTail(String file, long offset) implements LogItem {}

  /**
   * A place at which records are or may be missing. It accompanies a torn write or corruption,
   * unless that has affected no record.
   */
  record Gap(String file, long offset) implements LogItem {}

  /**
   * Corruption of durable data. Later items in the listing are verified only individually.
   *
   * @param index the first entry that may be lost
   * @param reason a short description of the corruption
   */
  record Corruption(String file, long offset, long index, String reason) implements LogItem {
    /** Returns the exception that reports this corruption. */
    public CorruptLogException toException() {
      return new CorruptLogException(file, offset, index, reason);
    }
  }
}
