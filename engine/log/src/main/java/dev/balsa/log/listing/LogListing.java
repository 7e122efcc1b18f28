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
import dev.balsa.log.segments.RecordScan;
import dev.balsa.log.segments.Recovery;
import dev.balsa.log.segments.Replay;
import dev.balsa.log.segments.SegmentHeader;
import dev.balsa.log.segments.SegmentImage;
import dev.balsa.log.segments.SegmentScan;
import dev.balsa.log.snapshots.SnapshotHeader;
import dev.balsa.log.snapshots.Snapshots;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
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
  private long lastId;
  private OptionalLong owner = OptionalLong.empty();

  /** The checksum of the last record that was listed, which the next record repeats. */
  private int chain;

  /** The offset of that record, or 0 if it is not in the current segment. */
  private int listedOffset;

  /** Whether corruption has been reported since that record. */
  private boolean isReported;

  /** Whether it is certain that no record follows that record. */
  private boolean isAtEnd;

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
  void add(long id, long highestId, SegmentImage file) throws UnsupportedFormatException {
    segments++;
    isAtEnd &= id == lastId + 1;
    lastId = id;
    listedOffset = 0;
    String name = SegmentHeader.fileName(id);
    SegmentHeader header = file.headerError() == null ? SegmentHeader.decode(file.content()) : null;
    if (owner.isEmpty()) {
      owner = header == null ? RecordScan.owner(id, file) : OptionalLong.of(header.owner());
    }
    // A recycled file keeps its former header until the segment is started.
    if (header != null && header.id() == id) {
      consumer.accept(
          new LogItem.SegmentStart(
              name, 0, header.firstIndex(), header.hardState(), header.start(), header.owner()));
      lastIndex = header.firstIndex() - 1;
      chain = segments == 1 ? header.chain() : chain;
    }
    if (!corrupt) {
      try {
        last = walk.next(id, highestId, file, (record, bytes) -> show(name, record, bytes));
        showEnd(name, last.end());
        isAtEnd = last.end() instanceof SegmentScan.End.Open;
        return;
      } catch (CorruptLogException e) {
        if (e.getCause() instanceof UnsupportedFormatException unsupported) {
          throw unsupported;
        }
        corrupt(e);
      }
    } else if (header == null) {
      corrupt(new CorruptLogException(name, 0, lastIndex + 1, String.valueOf(file.headerError())));
    }
    if (owner.isPresent()) {
      addUnchecked(name, new RecordScan(owner.getAsLong(), id, file), file.content());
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
    if (!isAtEnd) {
      consumer.accept(
          new LogItem.Gap(SegmentHeader.fileName(lastId), Sectors.position(listedOffset)));
    }
    CorruptLogException startupFailure =
        corrupt ? null : Recovery.validate(segments, replay.start(), snapshots);
    for (CorruptSnapshotException e : snapshots.unusable()) {
      if (startupFailure == null || !startupFailure.file().equals(e.file())) {
        consumer.accept(new LogItem.UnusableSnapshot(e.file(), e.offset(), e.why()));
      }
    }
    SnapshotMeta newest = snapshots.newest();
    if (newest != null) {
      consumer.accept(
          new LogItem.SnapshotFound(
              SnapshotHeader.fileName(newest), 0, newest, snapshots.sizeBytes()));
    }
    if (startupFailure != null) {
      corrupt(startupFailure);
    }
  }

  private void addUnchecked(String name, RecordScan scan, ByteBuffer file) {
    for (LogRecord record = scan.next(); record != null; record = scan.next()) {
      int position = Sectors.position(record.offset());
      isAtEnd = record.kind() != LogRecord.SEAL;
      if (record.offset() <= listedOffset) {
        continue;
      }
      if (record.previous() != chain) {
        if (!isReported) {
          corrupt(
              new CorruptLogException(name, position, lastIndex + 1, "earlier records are lost"));
        }
        consumer.accept(new LogItem.Gap(name, position));
        chain = record.previous();
      }
      if (record.kind() == LogRecord.SEAL) {
        showEnd(
            name,
            new SegmentScan.End.Sealed(record.offset() - BatchFrame.HEAD_BYTES, record.index()));
      } else if (show(name, record, file) != null) {
        consumer.accept(new LogItem.Gap(name, position));
      }
    }
    isAtEnd &= scan.isAtEnd();
  }

  private void corrupt(CorruptLogException e) {
    corrupt = true;
    isReported = true;
    consumer.accept(new LogItem.Corruption(e.file(), e.offset(), e.index(), e.why()));
  }

  private @Nullable String show(String name, LogRecord record, ByteBuffer file) {
    chain = record.checksum();
    listedOffset = record.offset();
    isReported = false;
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
