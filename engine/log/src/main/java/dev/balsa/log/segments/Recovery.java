package dev.balsa.log.segments;

import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.Recovered;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import dev.balsa.log.snapshots.Snapshots;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads a log at startup and makes its tail durable again. Not thread-safe. */
public final class Recovery {
  /*
   * Rule D6. After a failed or skipped sync, the operating system may return bytes that are not on
   * disk. Each segment is synced before the next one starts, so only the last is in doubt. Its
   * valid part is copied to a new file, which durably replaces it. A crash before that leaves the
   * old file in place, and the next start deletes the new one. The end mark of the previous segment
   * is rewritten for the same reason: it is the only record there that may not be durable. Syncing
   * the rename makes all names durable, including that of the latest snapshot. If the copy does
   * not fit, the segment is rewritten in place. A ready file is deleted and never continued,
   * because it may hold parts of an unacknowledged first batch, stamped with the next number.
   */
  private static final int CHUNK_BYTES = 2000 * Sectors.CONTENT_BYTES;

  private final Disk disk;
  private final LogSettings settings;
  private final Replay replay;
  private final ReserveSegment reserve;
  private final SpareSegments spares;
  private final NextSegment next;
  private @Nullable SnapshotMeta snapshot;
  private long firstSegmentId;

  /** The recovered state from which the log resumes. */
  public record Outcome(
      Replay replay,
      @Nullable SnapshotMeta snapshot,
      long firstSegmentId,
      AppendBuffer appendBuffer,
      SegmentWriter writer,
      ReserveSegment reserve,
      SpareSegments spares) {
    /**
     * Returns the state for the core. If the snapshot is ahead of the log, the log starts after it.
     */
    public Recovered recovered() {
      if (snapshot == null || replay.terms().contains(snapshot.logStart())) {
        return new Recovered(
            replay.hardState(),
            snapshot,
            replay.start(),
            replay.terms().runs(),
            replay.terms().lastIndex(),
            replay.configurations(),
            replay.recentEntries().all());
      }
      // The snapshot contains an entry of this term, so adopt the term. The member has not voted in
      // it.
      HardState hardState =
          snapshot.term() > replay.hardState().term()
              ? new HardState(snapshot.term(), HardState.NONE)
              : replay.hardState();
      LogId start = snapshot.logStart();
      return new Recovered(
          hardState, snapshot, start, List.of(), start.index(), List.of(), List.of());
    }
  }

  private Recovery(Disk disk, LogSettings settings, ReserveSegment reserve, SpareSegments spares) {
    this.disk = disk;
    this.settings = settings;
    this.reserve = reserve;
    this.spares = spares;
    this.next = new NextSegment(disk, settings, spares);
    this.replay = new Replay(settings.tailBytesMax());
  }

  /**
   * Returns why a log cannot be used with the given snapshots, or null if it can.
   *
   * @param segments the number of segments in the log
   */
  public static @Nullable CorruptLogException validate(
      int segments, LogId start, Snapshots.Found snapshots) {
    String some = snapshots.anyName();
    if (segments == 0 && some != null) {
      return new CorruptLogException(
          SegmentHeader.fileName(1), 0, 1, "the log is missing, but " + some + " exists");
    }
    return snapshots.validate(start);
  }

  /**
   * Recovers the log on a disk, or creates the first segment of a new log.
   *
   * @throws CorruptLogException if durable data is corrupt; nothing is modified
   * @throws DiskFullException if there is no space for the first segment of a new log
   */
  public static Outcome run(Disk disk, LogSettings settings) throws IOException {
    List<String> names = disk.list();
    ReserveSegment reserve = ReserveSegment.find(disk, names, settings);
    Recovery recovery =
        new Recovery(disk, settings, reserve, SpareSegments.find(disk, names, settings));
    LogWalk walk = new LogWalk(recovery.replay, settings);
    List<Long> ids = LogWalk.ids(disk, names);
    LogWalk.Segment secondLast = null;
    LogWalk.Segment last = null;
    for (long id : ids) {
      secondLast = last;
      last = walk.next(id, ids.getLast(), SegmentImage.of(disk, id), (record, file) -> null);
    }
    if (last != null) {
      walk.finish(last);
    }
    Snapshots.Found snapshots = Snapshots.find(disk, names, settings);
    CorruptLogException error = validate(ids.size(), recovery.replay.start(), snapshots);
    if (error != null) {
      throw error;
    }
    recovery.snapshot = snapshots.newest();
    recovery.firstSegmentId = ids.isEmpty() ? 1 : ids.getFirst();
    for (String name : names) {
      boolean isReady = last != null && SegmentHeader.idOf(name) > last.header().id();
      if (isReady || SegmentHeader.isNew(name)) {
        disk.delete(name);
      }
    }
    recovery.spares.sweep(recovery.firstSegmentId);
    return last == null ? recovery.first() : recovery.renewed(secondLast, last);
  }

  private Outcome first() throws IOException {
    int segmentBytes = settings.segmentBytes();
    long owner = settings.owner();
    SegmentHeader header =
        new SegmentHeader(1, owner, segmentBytes, 1, 0, replay.hardState(), 1, 0, LogId.ORIGIN);
    replay.begin(1, true);
    NewSegment segment = NewSegment.create(disk, 1, owner, segmentBytes);
    return outcome(header, segment.complete(header), SegmentHeader.BYTES, 1, 0);
  }

  private Outcome renewed(LogWalk.@Nullable Segment secondLast, LogWalk.Segment last)
      throws IOException {
    SegmentHeader header = last.header();
    BatchFrame rest = rest(last);
    Disk.File file = rewritten(last, rest);
    boolean sealed = false;
    try {
      if (secondLast != null) {
        try (Disk.File before = disk.openForWriting(secondLast.name())) {
          SegmentWriter.seal(before, secondLast.header(), end(secondLast), header);
        }
      }
      sealed = true;
    } finally {
      if (!sealed) {
        file.close();
      }
    }
    return rest == null
        ? outcome(header, file, end(last), last.sequence(), last.chain())
        : outcome(header, file, rest.end(), last.sequence() + 1, last.chain());
  }

  private Disk.File rewritten(LogWalk.Segment last, @Nullable BatchFrame rest) throws IOException {
    SegmentHeader header = last.header();
    NewSegment segment;
    try {
      segment = NewSegment.create(disk, header.id(), settings.owner(), header.segmentBytes());
      segment.fill(header.segmentBytes());
    } catch (DiskFullException full) {
      next.markDiskFull();
      ByteBuffer valid = last.file().content().slice(0, end(last));
      return InPlaceRenewal.run(disk, header, valid, rest == null ? null : bytes(rest, last));
    }
    return copied(segment, last, rest);
  }

  private Disk.File copied(NewSegment segment, LogWalk.Segment last, @Nullable BatchFrame rest)
      throws IOException {
    boolean complete = false;
    try {
      int end = end(last);
      for (int at = SegmentHeader.BYTES; at < end; at += CHUNK_BYTES) {
        segment.write(
            at,
            last.file().content().duplicate().limit(Math.min(end, at + CHUNK_BYTES)).position(at));
      }
      if (rest != null) {
        segment.write(end, bytes(rest, last));
      }
      Disk.File file = segment.complete(last.header());
      complete = true;
      return file;
    } finally {
      if (!complete) {
        segment.close();
      }
    }
  }

  /** Returns the offset just past the last complete batch. */
  private static int end(LogWalk.Segment segment) {
    return switch (segment.end()) {
      case SegmentScan.End.Open open -> open.offset();
      case SegmentScan.End.Torn torn -> torn.offset();
      case SegmentScan.End.Sealed sealed -> sealed.offset();
      case SegmentScan.End.Corrupt corrupt -> corrupt.offset();
    };
  }

  /** Returns a frame for the valid records of a torn batch, or null if there are none. */
  private static @Nullable BatchFrame rest(LogWalk.Segment last) {
    if (!(last.end() instanceof SegmentScan.End.Torn torn)
        || torn.recordsEnd() <= torn.offset() + BatchFrame.HEAD_BYTES) {
      return null;
    }
    int recordsBytes = torn.recordsEnd() - torn.offset() - BatchFrame.HEAD_BYTES;
    Checksum checksum = new Checksum(last.header().owner(), last.header().id());
    BatchFrame frame = BatchFrame.decode(last.file().content(), torn.offset(), checksum);
    int previous = Objects.requireNonNull(frame).previous();
    return new BatchFrame(torn.offset(), last.sequence(), recordsBytes, torn.offset(), previous);
  }

  private static ByteBuffer bytes(BatchFrame rest, LogWalk.Segment last) {
    SegmentHeader header = last.header();
    ByteBuffer batch = ByteBuffer.allocate(BatchFrame.spaceBytes(rest.recordsBytes()));
    batch.put(
        BatchFrame.HEAD_BYTES, last.file().content(), rest.recordsStart(), rest.recordsBytes());
    rest.encodeHead(batch, new Checksum(header.owner(), header.id()));
    return batch;
  }

  private Outcome outcome(
      SegmentHeader header, Disk.File file, int offset, long sequence, int chain) {
    AppendBuffer appendBuffer =
        new AppendBuffer(
            settings,
            replay.terms(),
            replay.hardState(),
            header.id(),
            header.segmentBytes(),
            offset,
            sequence,
            chain);
    OldSegments old = new OldSegments(spares, firstSegmentId, header.id());
    SegmentWriter writer = new SegmentWriter(next, old, file, header, offset);
    return new Outcome(replay, snapshot, firstSegmentId, appendBuffer, writer, reserve, spares);
  }
}
