package dev.balsa.log.segments;

import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.Recovered;
import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.FailedLogException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.snapshots.Snapshots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The durable log of one server: its entries, term and vote (Figure 2, State: persistent state on
 * all servers).
 *
 * <p>One thread may append and sync; any thread may read meanwhile. Appended entries are durable,
 * and readable, after {@link #sync}. These are two steps so that many appends share one sync.
 *
 * <p>One idea: the order of writes and syncs that keeps the log recoverable.
 */
public final class SegmentedLog implements AutoCloseable {
  /*
   * Term, vote and entries are records of one stream, which only grows. An entry whose index is
   * not above the last one truncates the log there. So truncating the log and appending to it is
   * one write, of which a crash leaves a prefix (rule 3 of the architecture); there is no state in
   * between. The stream is stored in segments, and in a segment as batches, one or a few for each
   * sync. BatchFrame and LogRecord have the format, SegmentScan tells a torn end from rot, and
   * Recovery has the steps of a start.
   *
   * A start of the log is a record too: from then on the log begins later, because a snapshot
   * replaces the entries before. Segments with only such entries are deleted after the start is
   * durable, the lowest first and each durably, so that the files always contain the end of the
   * stream without gaps.
   *
   * Writes that do not fit on a full disk wait in memory and are tried again, with the same bytes
   * at the same position; they were not acknowledged. While there is still room in the open
   * segment, isFull() already reports that there is none for the next one.
   */
  /** Segments that one sync deletes at most, so that no write waits long for it. */
  static final int DELETES_PER_SYNC = 8;

  private final Disk disk;
  private final LogSettings settings;
  private final Snapshots snapshots;
  private final Recovered recovered;
  private final AppendBuffer appendBuffer;
  private final SegmentWriter writer;
  private final ReserveSegment reserve;
  private final SpareSegments spares;
  private final ArrayList<Batch> written = new ArrayList<>();
  private final DurableEntries durable;
  private long firstSegmentId;
  private long appendedTerm;
  private volatile long durableTerm;
  private volatile @Nullable IOException failure;
  private volatile boolean closed;

  private SegmentedLog(Disk disk, LogSettings settings, Recovery.Outcome outcome) {
    Replay replay = outcome.replay();
    this.disk = disk;
    this.settings = settings;
    this.appendBuffer = outcome.appendBuffer();
    this.writer = outcome.writer();
    this.reserve = outcome.reserve();
    this.spares = outcome.spares();
    this.durable = new DurableEntries(replay, outcome.firstSegmentId());
    this.snapshots = new Snapshots(disk, settings, outcome.spares(), outcome.snapshot());
    this.recovered = outcome.recovered();
    this.firstSegmentId = outcome.firstSegmentId();
    this.appendedTerm = replay.hardState().term();
    this.durableTerm = appendedTerm;
  }

  /**
   * Opens the log on a disk, or creates an empty one; removes a torn end. The newest complete
   * snapshot is used. If the log does not have the snapshot's last entry, because of a crash
   * between the two writes, the log begins after it. {@link DataDirectory#openLog} also notices a
   * deleted log.
   *
   * @throws dev.balsa.log.DamagedLogException if durable data has changed, or if no snapshot
   *     replaces the entries before the start of the log; nothing is changed then
   * @throws DiskFullException if there is no room for a segment, and no reserve either; nothing is
   *     lost then. The reserve exists after the first start, so that the log opens on a full disk
   * @throws IOException if the disk fails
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
      log.deleteUnneeded(Long.MAX_VALUE);
      log.makeRoom();
      opened = true;
      return log;
    } finally {
      if (!opened) {
        log.close();
      }
    }
  }

  /** Makes the start and the term durable that come from a snapshot newer than the log. */
  private void follow(HardState found, LogId foundStart) throws IOException {
    if (!recovered.start().equals(foundStart)) {
      HardState raised = recovered.hardState().equals(found) ? null : recovered.hardState();
      append(raised, recovered.start(), List.of());
      sync();
    }
  }

  /** The snapshots that belong to this log. */
  public Snapshots snapshots() {
    return snapshots;
  }

  /** A scrub of this log, to find rot early. Close it before the log. */
  public Scrub scrub() {
    return new Scrub(disk, settings, durable, snapshots);
  }

  /** The segment after the open one, for the thread that prepares it. */
  public NextSegment nextSegment() {
    return writer.next();
  }

  /** The state that the disk had when the log was opened. */
  public Recovered recovered() {
    return recovered;
  }

  /** As {@link #append(HardState, LogId, List)}, with the same start of the log. */
  public void append(@Nullable HardState hardState, List<Entry> entries) throws IOException {
    append(hardState, null, entries);
  }

  /**
   * Appends term and vote, a new start, and entries, in this order. They stay in memory until
   * {@link #sync}.
   *
   * @param hardState term and vote, or null if unchanged. The term never decreases, and a vote
   *     never changes within a term
   * @param start the new start of the log, or null if unchanged. It only increases, and a durable
   *     snapshot up to it or beyond must exist. If the log has this entry, later entries stay;
   *     otherwise the log is empty afterwards. Unneeded segments are deleted when the start is
   *     durable
   * @param entries contiguous; if the first index is not above the last one of the log, the log is
   *     truncated there first
   * @throws IllegalArgumentException if these values cannot follow, or a payload is longer than
   *     {@link LogSettings#recordBytesMax}; nothing is appended then
   * @throws FailedLogException if an earlier write failed
   */
  public void append(@Nullable HardState hardState, @Nullable LogId start, List<Entry> entries)
      throws IOException {
    refuseIfFailed();
    appendBuffer.append(hardState, start, entries);
    if (hardState != null) {
      appendedTerm = hardState.term();
    }
  }

  /**
   * Makes everything appended durable. Then deletes segments before the start of the log, at most
   * {@value #DELETES_PER_SYNC} in one call.
   *
   * @throws DiskFullException if there is no room for a new segment, or, on some file systems, for
   *     a write into an allocated one. The unwritten data stays in memory; call again when there is
   *     room
   * @throws IOException if the disk fails: it is unknown which data is durable until the log is
   *     opened again, and every later call throws (rule D5)
   */
  public void sync() throws IOException {
    refuseIfFailed();
    for (Batch batch = appendBuffer.first(); batch != null; batch = appendBuffer.first()) {
      if (batch.opens() != null && batch.segmentId() > writer.segmentId()) {
        settle();
        prepare();
        roll(batch);
      }
      write(batch);
      appendBuffer.removeFirst();
    }
    settle();
    durableTerm = appendedTerm;
    deleteUnneeded(DELETES_PER_SYNC);
  }

  /** Returns the highest term that is known to survive a crash. May be called from any thread. */
  public long durableTerm() {
    return durableTerm;
  }

  /**
   * Whether the disk has no room for the next segment or for the reserve. {@link #roomBytes} can
   * still be appended. For the thread that appends.
   */
  public boolean isFull() {
    return writer.lacksNext() || !reserve.isWhole();
  }

  /**
   * Bytes that can be appended before the next segment is needed, with all headers. For the thread
   * that appends.
   */
  public int roomBytes() {
    return appendBuffer.roomBytes();
  }

  /**
   * Tries again to create the next segment and the reserve.
   *
   * @return whether the log is no longer full
   * @throws IOException if the disk fails, as in {@link #sync}
   */
  public boolean makeRoom() throws IOException {
    refuseIfFailed();
    try {
      if (isFull()) {
        deleteUnneeded(Long.MAX_VALUE);
      }
      if (writer.lacksNext()) {
        writer.prepare();
      }
      reserve.make(spares);
      return true;
    } catch (DiskFullException full) {
      return false;
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** As {@link #read(long, long, int)}, up to the last entry. */
  public List<Entry> read(long fromIndex, int bytesMax) throws IOException {
    return read(fromIndex, Long.MAX_VALUE, bytesMax);
  }

  /**
   * Reads durable entries. Safe from any thread.
   *
   * @param fromIndex from 1
   * @param toIndex the last index to read, at least {@code fromIndex}
   * @param bytesMax limit for the sum of {@link Entry#sizeBytes()}, except that the first entry
   *     always comes; there may be fewer entries, for example at the end of a segment
   * @return empty if the log does not have this entry, or has deleted it
   * @throws dev.balsa.log.DamagedLogException if the bytes on the disk have changed
   * @throws FailedLogException if an earlier write failed
   * @throws IOException if the disk cannot be read
   */
  public List<Entry> read(long fromIndex, long toIndex, int bytesMax) throws IOException {
    if (fromIndex < 1) {
      throw new IllegalArgumentException("the first entry is 1, not " + fromIndex);
    }
    if (toIndex < fromIndex) {
      throw new IllegalArgumentException(
          "entry " + toIndex + " does not come after entry " + fromIndex);
    }
    refuseIfFailed();
    return durable.read(disk, settings.owner(), fromIndex, toIndex, bytesMax);
  }

  /**
   * The entries up to an index were applied, so they need not stay in memory. Safe from any thread.
   *
   * @param upToIndex never lower than in the last call
   */
  public void applied(long upToIndex) {
    durable.applied(upToIndex);
  }

  /**
   * The index up to which the log can be deleted after a snapshot, so that enough entries are left
   * for followers slightly behind. Safe from any thread.
   *
   * @param upToIndex last index of the snapshot
   * @param bytesKept bytes of the log's files to leave before {@code upToIndex}; up to one entry
   *     for each segment more may be left
   * @return an index up to {@code upToIndex}; if the log has no more than these bytes, its present
   *     start, or {@code upToIndex} if that is lower
   */
  public long discardableIndex(long upToIndex, long bytesKept) {
    return durable.discardableIndex(upToIndex, bytesKept);
  }

  /**
   * Index of the last appended entry, durable or not; that of the start if there is none. For the
   * thread that appends.
   */
  public long lastIndex() {
    return appendBuffer.lastIndex();
  }

  /** The start of the durable log. Safe from any thread. */
  public LogId start() {
    return durable.start();
  }

  /** Index of the last durable entry, that of the start if there is none. Safe from any thread. */
  public long durableIndex() {
    return durable.lastIndex();
  }

  /**
   * Closes the files. Appended data without a sync is lost.
   *
   * @throws IOException if the operating system reports an error
   */
  @Override
  public void close() throws IOException {
    if (failure == null) {
      failure = new IOException("the log was closed");
    }
    try {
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
      prepareWithWhatIsFree();
    } catch (DiskFullException full) {
      throw full;
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private void prepareWithWhatIsFree() throws IOException {
    try {
      writer.prepare();
    } catch (DiskFullException full) {
      if (firstSegmentId == durable.neededSegmentId()) {
        throw full;
      }
      deleteUnneeded(Long.MAX_VALUE);
      writer.prepare();
    }
  }

  private void deleteUnneeded(long most) throws IOException {
    try {
      for (long i = 0; i < most && firstSegmentId < durable.neededSegmentId(); i++) {
        spares.retire(firstSegmentId);
        firstSegmentId++;
      }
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

  /** A write that did not fit was not acknowledged, so it may be repeated. */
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

  private void settle() throws IOException {
    if (written.isEmpty()) {
      return;
    }
    try {
      writer.sync();
    } catch (IOException e) {
      throw failed(e);
    }
    durable.publish(written);
    for (Batch batch : written) {
      appendBuffer.recycle(batch.buffer());
    }
    written.clear();
  }

  private IOException failed(IOException e) {
    failure = e;
    return e;
  }

  private void refuseIfFailed() throws FailedLogException {
    IOException first = failure;
    if (first != null) {
      throw new FailedLogException(first);
    }
  }
}
