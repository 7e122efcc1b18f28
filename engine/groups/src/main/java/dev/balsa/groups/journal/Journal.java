package dev.balsa.groups.journal;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.log.DamagedLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.FailedLogException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.segments.BatchFrame;
import dev.balsa.log.segments.LogRecord;
import dev.balsa.log.segments.SegmentedLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A common journal for the logs of many groups: one sync makes the writes of all groups durable
 * that arrived during the last one. Safe for use by many threads.
 *
 * <p>Each log keeps its own files, which are written at once and synced later. After a crash the
 * journal repeats the writes that these files may have lost.
 */
public final class Journal implements AutoCloseable {
  /*
   * This is a redo log, as in file systems and databases. It is a SegmentedLog itself: its entries
   * are parts of the groups' segments, so that torn ends, rot, a full disk and old segments need
   * no other code. Its snapshots are empty, because the files themselves contain the older writes.
   *
   * Why writes may be repeated: a synced sector of a segment is never written again (BatchFrame),
   * segment numbers are never reused, and the valid part of a segment stays at a start. So the
   * journal's content for a sector is right as long as the segment exists, in any order and any
   * number of times, provided that the writes of one sync are repeated together or not at all.
   * Segments are deleted lowest first, and the log itself knows whether it needs a missing one. If
   * any other segment is missing, or belongs to another directory, its group is refused for good,
   * because the segment might come back later without the repeated writes.
   *
   * The files are synced one after the other, some with each commit, so that no commit waits for
   * all of them. After that the journal deletes their writes.
   */
  /** The group number in the headers of the journal's files; no group has it. */
  static final int GROUP = Integer.MAX_VALUE;

  /** Length of the largest entry in bytes, or less if the segments are short. */
  static final int RECORD_BYTES_MAX = 256 << 10;

  /** Commits between two checks whether a full disk has room again. */
  private static final int FULL_COMMITS = 64;

  /** The term of all entries. */
  static final long TERM = 1;

  /** Finds the files of the groups. */
  public interface Disks {
    /**
     * The files of a group.
     *
     * @return null if there are none
     * @throws IOException if that is not known
     */
    @Nullable Disk of(int group) throws IOException;

    /**
     * The log of a group lacks writes that the journal no longer has. So it must not be opened, now
     * or later; this must be durable when the method returns.
     *
     * @throws IOException if it may not be durable
     */
    void refuses(int group, DamagedLogException why) throws IOException;
  }

  private final SegmentedLog log;
  private final int redone;
  private final int recordBytesMax;
  private final GroupCommit groupCommit = new GroupCommit(this::commit);
  private final Checkpoint checkpoint;
  private @Nullable IOException failure;
  private boolean stuck;
  private int fullCommits;

  private Journal(SegmentedLog log, LogSettings settings, JournalReplay journalReplay) {
    this.log = log;
    this.redone = journalReplay.pieces();
    this.recordBytesMax = settings.recordBytesMax() - JournalRecord.HEAD_BYTES;
    this.checkpoint = new Checkpoint(log, settings.segmentBytes(), journalReplay.bytes());
  }

  private static LogSettings own(LogSettings settings) {
    int segmentBytes = settings.segmentBytes();
    return settings
        .withGroup(GROUP)
        .withSizes(
            segmentBytes, Math.min(RECORD_BYTES_MAX, LogSettings.recordBytesMost(segmentBytes)))
        .withMemory(settings.batchBytesMax(), 0);
  }

  /**
   * Opens the journal on a disk of its own, or creates an empty one, and repeats its writes to the
   * files of all groups.
   *
   * @param settings the settings of the logs
   * @param disks the files of the groups, whose logs must not be open yet
   * @throws DamagedLogException if the journal is damaged; no write is repeated then
   * @throws DiskFullException as {@link SegmentedLog#open}
   * @throws IOException if the disk fails
   */
  public static Journal open(Disk disk, LogSettings settings, Disks disks) throws IOException {
    LogSettings own = own(settings);
    SegmentedLog log = SegmentedLog.open(disk, own);
    boolean opened = false;
    try {
      JournalReplay journalReplay = new JournalReplay(log, own.owner(), disks);
      journalReplay.run();
      opened = true;
      return new Journal(log, own, journalReplay);
    } finally {
      if (!opened) {
        log.close();
      }
    }
  }

  /**
   * Opens the log of a group. From then on its syncs use this journal.
   *
   * @param group 0 to 2,147,483,646
   * @throws DamagedLogException as {@link SegmentedLog#open}
   * @throws IOException as {@link SegmentedLog#open}
   */
  public SegmentedLog openLog(int group, Disk disk, LogSettings settings) throws IOException {
    JournaledDisk journaled = new JournaledDisk(disk, this, group);
    SegmentedLog opened = SegmentedLog.open(journaled, settings.withGroup(group));
    journaled.begin();
    return opened;
  }

  /** Writes that were repeated when the journal was opened. */
  public int redone() {
    return redone;
  }

  /** Length of the largest write in one entry, in bytes. */
  int recordBytesMax() {
    return recordBytesMax;
  }

  /**
   * Makes writes to a segment durable.
   *
   * @throws DiskFullException if the journal has no room; the caller can sync the segment's file
   *     instead
   * @throws IOException if the disk fails, now or before
   */
  void write(JournaledFile file, List<byte[]> records) throws IOException {
    groupCommit.commit(new GroupCommit.Ticket(file, records));
  }

  /** A segment was deleted. */
  void forget(int group, long segmentId) throws IOException {
    checkpoint.forget(group, segmentId);
  }

  /** Whether a file can be closed at once; if not, it is released later. */
  boolean mayClose(JournaledFile file) {
    return checkpoint.mayClose(file);
  }

  private void commit(List<GroupCommit.Ticket> tickets) throws IOException {
    IOException earlier = failure;
    if (earlier != null) {
      throw new FailedLogException(earlier);
    }
    List<Entry> entries = new ArrayList<>();
    int bytes = 0;
    long worst = 0;
    for (GroupCommit.Ticket ticket : tickets) {
      List<byte[]> records = ticket.records();
      for (int part = 0; part < records.size(); part++) {
        Bytes payload = JournalRecord.numbered(records.get(part), part, records.size());
        long index = log.lastIndex() + 1 + entries.size();
        entries.add(new Entry(index, TERM, EntryKind.COMMAND, payload));
        bytes += LogRecord.HEAD_BYTES + payload.length();
        // In the worst case each record has a batch of its own.
        worst += BatchFrame.spaceBytes(LogRecord.HEAD_BYTES + payload.length());
      }
    }
    makeRoom(worst);
    log.append(log.lastIndex() == 0 ? new HardState(TERM, HardState.NONE) : null, entries);
    sync();
    for (GroupCommit.Ticket ticket : tickets) {
      checkpoint.wrote(ticket.file());
    }
    shorten(BatchFrame.spaceBytes(bytes));
  }

  /**
   * Rule D5: after a failed sync the content of a file is unknown, so the journal must keep its
   * writes.
   */
  private void shorten(long bytes) throws IOException {
    try {
      checkpoint.step(bytes);
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  /**
   * A commit that needs more room than there is does not begin, because it would have to wait in
   * the journal.
   */
  private void makeRoom(long bytes) throws IOException {
    if (!stuck && !log.isFull()) {
      return;
    }
    if (fullCommits++ % FULL_COMMITS == 0) {
      sync();
      if (log.makeRoom()) {
        fullCommits = 0;
      }
    }
    if (stuck || (log.isFull() && bytes > log.roomBytes())) {
      throw new DiskFullException("No room for the journal of the groups; free some space");
    }
  }

  private void sync() throws IOException {
    stuck = true;
    log.sync();
    stuck = false;
  }

  /**
   * Closes the journal's files, and those that the logs have left to it. Close the logs first.
   *
   * @throws IOException if the operating system reports an error
   */
  @Override
  public void close() throws IOException {
    try {
      groupCommit.alone(checkpoint::close);
    } finally {
      log.close();
    }
  }
}
