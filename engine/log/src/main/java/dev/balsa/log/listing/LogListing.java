package dev.balsa.log.listing;

import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.Sectors;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.segments.BatchFrame;
import dev.balsa.log.segments.LogRecord;
import dev.balsa.log.segments.LogWalk;
import dev.balsa.log.segments.Recovery;
import dev.balsa.log.segments.Replay;
import dev.balsa.log.segments.SegmentHeader;
import dev.balsa.log.segments.SegmentImage;
import dev.balsa.log.segments.SegmentScan;
import dev.balsa.log.snapshots.SnapshotHeader;
import dev.balsa.log.snapshots.Snapshots;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists the segments of a log as items. Segments are verified against each other up to the first
 * corruption, and individually after it.
 */
final class LogListing {
  private final Consumer<LogItem> consumer;
  private final Replay replay = new Replay(0);
  private final LogWalk walk = new LogWalk(replay, null);
  private LogWalk.@Nullable Segment last;
  private boolean corrupt;
  private int segments;
  private long lastIndex;

  LogListing(Consumer<LogItem> consumer) {
    this.consumer = consumer;
  }

  /** Returns the index of the last entry before any corruption. */
  long lastIndex() {
    return replay.terms().lastIndex();
  }

  int segments() {
    return segments;
  }

  /** Returns the start of the log as of the first corruption, if any. */
  LogId start() {
    return replay.start();
  }

  /** Returns the term and vote as of the first corruption, if any. */
  HardState hardState() {
    return replay.hardState();
  }

  /**
   * Lists the next segment.
   *
   * @throws UnsupportedFormatException if it has an intact record of a newer version
   */
  void add(long id, long lastId, SegmentImage file) throws UnsupportedFormatException {
    segments++;
    String name = SegmentHeader.fileName(id);
    boolean readable = file.headerError() == null;
    if (readable) {
      SegmentHeader header = SegmentHeader.decode(file.content());
      consumer.accept(
          new LogItem.SegmentStart(
              name, 0, header.firstIndex(), header.hardState(), header.start(), header.owner()));
      lastIndex = header.firstIndex() - 1;
    }
    int from = SegmentHeader.BYTES;
    if (!corrupt) {
      try {
        last = walk.next(id, lastId, file, (record, bytes) -> show(name, record, bytes));
        showEnd(name, last.end());
        return;
      } catch (CorruptLogException e) {
        if (e.getCause() instanceof UnsupportedFormatException unsupported) {
          throw unsupported;
        }
        corrupt(e);
        if (e.file().equals(name)) {
          from = Math.max(from, Sectors.next(Sectors.offset((int) e.offset()) + 1));
        }
      }
    } else if (!readable) {
      consumer.accept(
          new LogItem.Corruption(name, 0, lastIndex + 1, String.valueOf(file.headerError())));
    }
    if (readable) {
      addUnchecked(name, new SegmentScan(SegmentHeader.decode(file.content()), file), from);
    }
  }

  /** Lists the snapshots and missing files. */
  void finish(Snapshots.Found snapshots) {
    if (!corrupt && last != null) {
      try {
        walk.finish(last);
      } catch (CorruptLogException e) {
        corrupt(e);
      }
    }
    CorruptLogException corruptLogException =
        corrupt ? null : Recovery.validate(segments, replay.start(), snapshots);
    for (CorruptSnapshotException e : snapshots.unusable()) {
      if (corruptLogException == null || !corruptLogException.file().equals(e.file())) {
        consumer.accept(new LogItem.UnusableSnapshot(e.file(), e.offset(), e.why()));
      }
    }
    SnapshotMeta newest = snapshots.newest();
    if (newest != null) {
      consumer.accept(
          new LogItem.SnapshotFound(
              SnapshotHeader.fileName(newest), 0, newest, snapshots.sizeBytes()));
    }
    if (corruptLogException != null) {
      corrupt(corruptLogException);
    }
  }

  private void addUnchecked(String name, SegmentScan scan, int from) {
    BatchFrame frame = scan.next(from);
    while (frame != null) {
      SegmentScan.End end = scan.resume(frame, (record, bytes) -> show(name, record, bytes));
      if (end instanceof SegmentScan.End.Corrupt corruption) {
        consumer.accept(
            new LogItem.Corruption(
                name, Sectors.position(corruption.offset()), lastIndex + 1, corruption.reason()));
      } else {
        showEnd(name, end);
      }
      frame = scan.next(frame.offset() + Sectors.CONTENT_BYTES);
    }
  }

  private void corrupt(CorruptLogException e) {
    corrupt = true;
    consumer.accept(new LogItem.Corruption(e.file(), e.offset(), e.index(), e.why()));
  }

  private @Nullable String show(String name, LogRecord record, ByteBuffer file) {
    if (record.kind() == LogRecord.HARD_STATE) {
      consumer.accept(
          new LogItem.HardStateChanged(
              name, Sectors.position(record.offset()), record.hardState()));
      return null;
    }
    if (record.kind() == LogRecord.START && Replay.isValidStart(record)) {
      boolean resets = record.entryKind() == LogRecord.RESETS;
      lastIndex = resets ? record.index() : lastIndex;
      consumer.accept(
          new LogItem.StartMoved(name, Sectors.position(record.offset()), record.start(), resets));
      return null;
    }
    if (record.kind() != LogRecord.ENTRY) {
      return "unknown record kind";
    }
    String unreadable = Replay.unreadable(record, file);
    if (unreadable != null) {
      return unreadable;
    }
    boolean cuts = record.index() <= lastIndex;
    lastIndex = record.index();
    consumer.accept(
        new LogItem.EntryAppended(
            name, Sectors.position(record.offset()), record.entry(file), cuts));
    return null;
  }

  private void showEnd(String name, SegmentScan.End end) {
    if (end instanceof SegmentScan.End.Sealed sealed) {
      consumer.accept(
          new LogItem.SegmentEnd(
              name, Sectors.position(sealed.offset()), SegmentHeader.fileName(sealed.nextId())));
    } else if (end instanceof SegmentScan.End.Torn torn) {
      consumer.accept(new LogItem.TornTail(name, Sectors.position(torn.recordsEnd())));
    }
  }
}
