package dev.balsa.log.segments;

import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.Recovered;
import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.FailedLogException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.RecordedLevel;
import dev.balsa.log.snapshots.Snapshots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The durable log of one member: its entries, term, and vote (Figure 2, State: persistent state on
 * all servers).
 *
 * <p>A crash can interrupt any write, and a disk can damage data afterward. The log guarantees that
 * whatever a completed {@link #sync} covered is either recovered or reported as corrupt, and that a
 * crash leaves a prefix of what was appended since. The one exception is a disk that loses the last
 * synced write, which looks like a torn write. To that end, all changes are checksummed records in
 * one append-only stream, which is stored in preallocated segment files. See docs/design/storage.md
 * for the design and the rules D1 to D7.
 *
 * <p>One thread may append and sync while any number of threads read. Appended entries become
 * durable and readable after {@link #sync}. The two steps are separate so that many appends can
 * share one sync.
 */
public final class SegmentedLog implements AutoCloseable {
  /*
   * The term, vote, and entries are records in one append-only stream. An entry record truncates
   * any existing entries at or after its index. Truncating and appending is therefore a single
   * write, of which a crash leaves a prefix (invariant 3 of docs/design/consensus.md); there is no
   * intermediate state. The stream is stored in segments, each holding one or a few batches per
   * sync. BatchFrame and LogRecord define the format, SegmentScan distinguishes torn writes from
   * corruption, and Recovery implements startup. Compaction is also a record: it moves the start of
   * the log past the entries that a snapshot covers. Obsolete segments are deleted once that record
   * is durable, in ascending order and with a sync after each, so the files always hold a gapless
   * suffix of the stream. Writes that fail on a full disk are unacknowledged; they stay in memory
   * and are retried with the same bytes at the same position. isFull() reports a full disk while
   * the open segment still has space.
   */
  private final Disk disk;
  private final LogSettings settings;
  private final Snapshots snapshots;
  private final Recovered recovered;
  private final AppendBuffer appendBuffer;
  private final SegmentWriter writer;
  private final DiskSpace space;
  private final OldSegments old;
  private final ArrayList<Batch> written = new ArrayList<>();
  private final DurableEntries durable;
  private long appendedTerm;
  private volatile long durableTerm;
  private volatile @Nullable IOException failure;
  private volatile boolean closed;
  private volatile RecordedLevel recordedLevel = RecordedLevel.NONE;

  private SegmentedLog(Disk disk, LogSettings settings, Recovery.Outcome outcome) {
    Replay replay = outcome.replay();
    this.disk = disk;
    this.settings = settings;
    this.appendBuffer = outcome.appendBuffer();
    this.writer = outcome.writer();
    this.old = writer.old();
    this.durable = new DurableEntries(replay, outcome.firstSegmentId());
    this.space = new DiskSpace(settings.segmentBytes(), outcome, durable);
    this.snapshots = new Snapshots(disk, settings, space, outcome.snapshot());
    this.recovered = outcome.recovered();
    this.appendedTerm = replay.hardState().term();
    this.durableTerm = appendedTerm;
  }

  /**
   * Opens the log on a disk, or creates an empty one, and removes any torn write at its end. The
   * latest complete snapshot is used. If a crash left the log without the snapshot's last entry,
   * the log starts after the snapshot. Use {@code DataDirectory.openLog} to also detect a deleted
   * log.
   *
   * @throws dev.balsa.log.CorruptLogException if durable data is corrupt, or no snapshot covers the
   *     entries before the start of the log; nothing is modified
   * @throws DiskFullException if there is no space for the first segment of a new log
   * @throws IOException if an I/O error occurs
   */
  public static SegmentedLog open(Disk disk, LogSettings settings) throws IOException {
    Recovery.Outcome outcome = Recovery.run(disk, settings);
    HardState found = outcome.replay().hardState();
    LogId foundStart = outcome.replay().start();
    SegmentedLog log = new SegmentedLog(disk, settings, outcome);
    boolean opened = false;
    try {
      log.follow(found, foundStart);
      log.snapshots.sweep();
      log.deleteUnneeded();
      log.tryAllocate();
      opened = true;
      return log;
    } finally {
      if (!opened) {
        log.close();
      }
    }
  }

  /** Persists the start and term taken from a snapshot that is ahead of the log. */
  private void follow(HardState found, LogId foundStart) throws IOException {
    if (!recovered.start().equals(foundStart)) {
      HardState raised = recovered.hardState().equals(found) ? null : recovered.hardState();
      append(raised, recovered.start(), List.of());
      try {
        sync();
      } catch (DiskFullException full) {
        // The next sync writes the record. Until then, each recovery derives it from the snapshot.
      }
    }
  }

  /** Returns the snapshots of this log. */
  public Snapshots snapshots() {
    return snapshots;
  }

  /** Creates a scrub that checks this log for corruption. It must be closed before the log. */
  public LogScrub scrub() {
    return new LogScrub(disk, settings, durable, old, snapshots);
  }

  /**
   * Delegates the work of {@link #nextSegment} and {@link #oldSegments} to a background thread, so
   * that {@link #sync} syncs only once. By default, the appending thread does that work.
   *
   * @param wake called on the appending thread when there is work
   */
  public void delegate(Runnable wake) {
    writer.next().delegate(wake);
    old.delegate(wake);
  }

  /** Sets where the cluster level of this log is recorded. Must be called before a node starts. */
  public void recordLevelIn(RecordedLevel newRecordedLevel) {
    recordedLevel = newRecordedLevel;
  }

  /** Returns the record of the cluster level, which is {@link RecordedLevel#NONE} unless set. */
  public RecordedLevel recordedLevel() {
    return recordedLevel;
  }

  /** Returns the segments before the open one, for use by the background thread. */
  public OldSegments oldSegments() {
    return old;
  }

  /** Returns the number of the last segment with durable data. Thread-safe. */
  public long openSegmentId() {
    return durable.openSegmentId();
  }

  /** Returns the next segment, for use by the background thread. */
  public NextSegment nextSegment() {
    return writer.next();
  }

  /** Returns the state that was recovered when the log was opened. */
  public Recovered recovered() {
    return recovered;
  }

  /** Like {@link #append(HardState, LogId, List)}, but leaves the start of the log unchanged. */
  public void append(@Nullable HardState hardState, List<Entry> entries) throws IOException {
    append(hardState, null, entries);
  }

  /**
   * Appends the hard state, the new start, and the entries, in that order. They are buffered in
   * memory until {@link #sync}.
   *
   * @param hardState the term and vote, or null if unchanged. The term must not decrease, and a
   *     vote must not change within a term
   * @param start the new start of the log, or null if unchanged. It must advance and be covered by
   *     a durable snapshot. If the log contains this entry, later entries are retained; otherwise
   *     the log is emptied. Obsolete segments are deleted once the start is durable
   * @param entries contiguous entries; existing entries at or after the first index are truncated
   * @throws IllegalArgumentException if the arguments are inconsistent with the log, or a payload
   *     exceeds {@link LogSettings#recordBytesMax}; nothing is appended
   * @throws FailedLogException if an earlier write failed
   */
  public void append(@Nullable HardState hardState, @Nullable LogId start, List<Entry> entries)
      throws IOException {
    rejectIfFailed();
    appendBuffer.append(hardState, start, entries);
    if (hardState != null) {
      appendedTerm = hardState.term();
    }
  }

  /**
   * Makes all appended data durable. Unless the work is {@linkplain #delegate delegated}, also
   * seals a finished segment and deletes a few obsolete ones.
   *
   * @throws DiskFullException if there is no space for a new segment or, on some file systems, for
   *     a write to an allocated one. The unwritten data stays in memory, and the call may be
   *     retried
   * @throws IOException if an I/O error occurs. It is then unknown which data is durable until the
   *     log is reopened, and all later calls fail (rule D5)
   */
  public void sync() throws IOException {
    rejectIfFailed();
    for (Batch batch = appendBuffer.first(); batch != null; batch = appendBuffer.first()) {
      if (batch.opens() != null && batch.segmentId() > writer.segmentId()) {
        syncWritten();
        prepare();
        roll(batch);
      }
      write(batch);
      appendBuffer.removeFirst();
    }
    syncWritten();
    durableTerm = appendedTerm;
    if (writer.shouldRollEarly(remainingBytes()) && space.hasAmpleSpace()) {
      appendBuffer.endSegment();
    }
    try {
      old.synced(durable.neededSegmentId());
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Returns the highest term that is known to be durable. Thread-safe. */
  public long durableTerm() {
    return durableTerm;
  }

  /**
   * Returns whether the disk lacks space for the next segment, the reserve file or the next
   * snapshot. Up to {@link #remainingBytes} bytes can still be appended. Thread-safe.
   */
  public boolean isFull() {
    return space.isFull();
  }

  /**
   * Returns the number of bytes, including headers, that can be appended before the next segment is
   * needed. Must be called on the appending thread.
   */
  public int remainingBytes() {
    return appendBuffer.remainingBytes();
  }

  /** Like {@link #remainingBytes}, but includes the next segment unless it did not fit. */
  public long appendableBytes() {
    return remainingBytes() + (writer.lacksNext() ? 0L : settings.segmentBytes());
  }

  /**
   * Retries allocating the next segment and the reserve, and checks the free space.
   *
   * @return whether the log is no longer full
   * @throws IOException if an I/O error occurs; see {@link #sync}
   */
  public boolean tryAllocate() throws IOException {
    rejectIfFailed();
    try {
      if (isFull()) {
        deleteUnneeded();
      }
      space.allocate(snapshots, remainingBytes());
      return !isFull();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Like {@link #read(long, long, int)}, but reads up to the last entry. */
  public List<Entry> read(long fromIndex, int bytesMax) throws IOException {
    return read(fromIndex, Long.MAX_VALUE, bytesMax);
  }

  /**
   * Reads durable entries. Thread-safe.
   *
   * @param fromIndex the first index to read, at least 1
   * @param toIndex the last index to read, at least {@code fromIndex}
   * @param bytesMax the limit on the total {@link Entry#sizeBytes()}; the first entry is always
   *     returned. Fewer entries may be returned, for example at the end of a segment
   * @return the entries, or an empty list if the first entry does not exist or was compacted
   * @throws dev.balsa.log.CorruptLogException if the data on disk is corrupt
   * @throws FailedLogException if an earlier write failed
   * @throws IOException if an I/O error occurs
   */
  public List<Entry> read(long fromIndex, long toIndex, int bytesMax) throws IOException {
    if (fromIndex < 1) {
      throw new IllegalArgumentException("fromIndex must be at least 1, but is " + fromIndex);
    }
    if (toIndex < fromIndex) {
      throw new IllegalArgumentException(
          "toIndex " + toIndex + " is less than fromIndex " + fromIndex);
    }
    rejectIfFailed();
    return durable.read(disk, settings.owner(), fromIndex, toIndex, bytesMax);
  }

  /**
   * Marks the entries up to the index as applied, so that they can be evicted from memory.
   * Thread-safe.
   *
   * @param upToIndex the applied index, which must not decrease
   */
  public void applied(long upToIndex) {
    durable.applied(upToIndex);
  }

  /**
   * Returns the index up to which the log can be compacted after a snapshot while retaining entries
   * for lagging followers. Thread-safe.
   *
   * @param upToIndex the last index of the snapshot
   * @param bytesKept the number of file bytes to retain before {@code upToIndex}; up to one extra
   *     entry per segment may be retained
   * @return an index no greater than {@code upToIndex}; if the log is no larger than {@code
   *     bytesKept}, the lower of its current start and {@code upToIndex}
   */
  public long discardableIndex(long upToIndex, long bytesKept) {
    return durable.discardableIndex(upToIndex, bytesKept);
  }

  /**
   * Returns the index of the last appended entry, durable or not, or the start index if the log is
   * empty. Must be called on the appending thread.
   */
  public long lastIndex() {
    return appendBuffer.lastIndex();
  }

  /** Returns the approximate size of the durable entries after an index, in bytes. Thread-safe. */
  public long bytesAfter(long index) {
    return durable.bytesAfter(index);
  }

  /** Returns the start of the durable log. Thread-safe. */
  public LogId start() {
    return durable.start();
  }

  /**
   * Returns the index of the last durable entry, or the start index if the log is empty.
   * Thread-safe.
   */
  public long durableIndex() {
    return durable.lastIndex();
  }

  /**
   * Closes the files, discarding unsynced data.
   *
   * @throws IOException if an I/O error occurs
   */
  @Override
  public void close() throws IOException {
    if (failure == null) {
      failure = new IOException("the log was closed");
    }
    try {
      snapshots.files().directory().close();
      writer.close();
    } finally {
      closed = true;
    }
  }

  /** Returns whether {@link #close} has returned. Thread-safe. */
  public boolean isClosed() {
    return closed;
  }

  private void prepare() throws IOException {
    try {
      // Recovery accepts a missing end mark only in the last two segments.
      old.finishSealing();
    } catch (IOException e) {
      throw failed(e);
    }
    try {
      prepareReclaimingSpace();
    } catch (DiskFullException full) {
      throw full;
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private void prepareReclaimingSpace() throws IOException {
    boolean hasObsolete = old.firstId() < durable.neededSegmentId();
    try {
      writer.prepare();
    } catch (DiskFullException full) {
      if (!hasObsolete) {
        throw full;
      }
      deleteUnneeded();
      writer.prepare();
    }
  }

  private void deleteUnneeded() throws IOException {
    try {
      old.finishRecycling(durable.neededSegmentId());
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private void roll(Batch batch) throws IOException {
    try {
      writer.roll(Objects.requireNonNull(batch.opens()));
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** A write that failed on a full disk was not acknowledged, so it may be retried. */
  private void write(Batch batch) throws IOException {
    try {
      writer.write(batch);
    } catch (DiskFullException full) {
      throw full;
    } catch (IOException e) {
      throw failed(e);
    }
    written.add(batch);
  }

  private void syncWritten() throws IOException {
    if (written.isEmpty()) {
      return;
    }
    try {
      writer.sync();
    } catch (IOException e) {
      throw failed(e);
    }
    durable.publish(written);
    long bytes = (long) written.getLast().end() - written.getFirst().offset();
    for (Batch batch : written) {
      appendBuffer.recycle(batch.buffer());
    }
    written.clear();
    space.wrote(bytes, snapshots);
  }

  private IOException failed(IOException e) {
    failure = e;
    return e;
  }

  private void rejectIfFailed() throws FailedLogException {
    FailedLogException.check(failure);
    old.rejectIfFailed();
  }
}
