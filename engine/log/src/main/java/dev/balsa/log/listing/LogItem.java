package dev.balsa.log.listing;

import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;

/** A part of a log, found in its files. Items come in the order of the files. */
public sealed interface LogItem {
  /** The name of the file. */
  String file();

  /** The position in the file, in bytes. */
  long offset();

  /**
   * The start of a segment.
   *
   * @param firstIndex one more than the last index when the segment began
   * @param hardState term and vote at that time
   * @param start the start of the log at that time
   * @param owner the data directory in which it was written
   */
  record SegmentStart(
      String file, long offset, long firstIndex, HardState hardState, LogId start, long owner)
      implements LogItem {}

  /** Term and vote changed. */
  record HardStateChanged(String file, long offset, HardState hardState) implements LogItem {}

  /**
   * An entry.
   *
   * @param cuts whether its index is not above the last one, so that the log was truncated first
   */
  record EntryAppended(String file, long offset, Entry entry, boolean cuts) implements LogItem {}

  /**
   * A new start of the log, after an entry that a snapshot contains.
   *
   * @param resets whether the log did not have that entry, so that it is empty afterwards
   */
  record StartMoved(String file, long offset, LogId start, boolean resets) implements LogItem {}

  /** A complete snapshot. */
  record SnapshotFound(String file, long offset, SnapshotMeta meta, long sizeBytes)
      implements LogItem {}

  /**
   * A damaged snapshot that the log does not need; the next start removes it.
   *
   * @param why the kind of damage, in a few words
   */
  record SnapshotUseless(String file, long offset, String why) implements LogItem {}

  /** The end mark of a segment that is followed by another one. */
  record SegmentEnd(String file, long offset, String nextFile) implements LogItem {}

  /** A torn write, which the next start removes. It was not acknowledged. */
  record TornTail(String file, long offset) implements LogItem {}

  /**
   * Damage: durable data has changed. Later items of the same listing were only checked on their
   * own.
   *
   * @param index the first entry that may be lost
   * @param why the kind of damage, in a few words
   */
  record Damage(String file, long offset, long index, String why) implements LogItem {}
}
