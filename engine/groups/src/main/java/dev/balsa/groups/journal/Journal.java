package dev.balsa.groups.journal;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.log.CorruptLogException;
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
 * A journal shared by the logs of many groups. One sync makes durable all writes that arrived
 * during the previous sync. Thread-safe.
 *
 * <p>Each log keeps its own files, which are written immediately and synced later. After a crash,
 * the journal replays the writes that those files may have lost.
 */
public final class Journal implements AutoCloseable {
  /*
   * This is a redo log, as in file systems and databases. It is itself a SegmentedLog whose entries
   * are parts of the groups' segments, so torn writes, corruption, a full disk and obsolete
   * segments need no extra code. Its snapshots are empty, because the segment files contain the
   * older writes.
   *
   * Replay is safe because a synced sector of a segment is never rewritten (see BatchFrame),
   * segment IDs are never reused, and recovery preserves the valid part of a segment. The journal's
   * content for a sector is therefore correct as long as the segment exists, and can be replayed in
   * any order and any number of times, provided that the writes of one sync are replayed
   * atomically.
   *
   * Segments are deleted in ascending order, and the log itself detects whether it needs a deleted
   * one. If any other segment is missing or belongs to another directory, its group is rejected
   * permanently, because the segment might reappear without the replayed writes.
   *
   * The segment files are synced a few per commit, so that no commit waits for all of them. The
   * journal then discards their writes.
   */
  /** The reserved group ID in the headers of the journal's files. */
  static final int GROUP = Integer.MAX_VALUE;

  /** The maximum entry size in bytes. Small segments lower the limit. */
  static final int RECORD_BYTES_MAX = 256 << 10;

  /** The number of commits between checks for free space while the disk is full. */
  private static final int FULL_COMMITS = 64;

  /** The term of all entries. */
  static final long TERM = 1;

  /** Finds the files of the groups. */
  public interface Disks {
    /**
     * Returns the files of a group.
     *
     * @return null if the group has no files
     * @throws IOException if the files cannot be accessed
     */
    @Nullable Disk of(int group) throws IOException;

    /**
     * Called when the log of a group lacks writes that the journal no longer has. The log must
     * never be opened again, and this method must record that durably before it returns.
     *
     * @throws IOException if the record may not be durable
     */
    void markRejected(int group, CorruptLogException cause) throws IOException;
  }

  private final SegmentedLog log;
  private final int replayedWrites;
  private final int recordBytesMax;
  private final GroupCommit groupCommit = new GroupCommit(this::commit);
  private final Checkpoint checkpoint;
  private @Nullable IOException failure;
  private boolean syncIncomplete;
  private int fullCommits;

  private Journal(SegmentedLog log, LogSettings settings, JournalReplay journalReplay) {
    this.log = log;
    this.replayedWrites = journalReplay.replayedWrites();
    this.recordBytesMax = settings.recordBytesMax() - JournalRecord.HEAD_BYTES;
    this.checkpoint = new Checkpoint(log, settings.segmentBytes(), journalReplay.bytes());
  }

  private static LogSettings journalSettings(LogSettings settings) {
    int segmentBytes = settings.segmentBytes();
    return settings
        .withGroup(GROUP)
        .withSizes(
            segmentBytes, Math.min(RECORD_BYTES_MAX, LogSettings.recordBytesLimit(segmentBytes)))
        .withMemory(settings.batchBytesMax(), 0);
  }

  /**
   * Opens or creates the journal in a dedicated directory, and replays its writes to the files of
   * all groups.
   *
   * @param settings the settings of the logs
   * @param disks the files of the groups, whose logs must not be open yet
   * @throws CorruptLogException if the journal is corrupt, in which case nothing is replayed
   * @throws DiskFullException see {@link SegmentedLog#open}
   * @throws IOException if the disk fails
   */
  public static Journal open(Disk disk, LogSettings settings, Disks disks) throws IOException {
    LogSettings own = journalSettings(settings);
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
   * Opens the log of a group and routes its syncs through this journal.
   *
   * @param group 0 to 2,147,483,646
   * @throws CorruptLogException see {@link SegmentedLog#open}
   * @throws IOException see {@link SegmentedLog#open}
   */
  public SegmentedLog openLog(int group, Disk disk, LogSettings settings) throws IOException {
    JournaledDisk journaled = new JournaledDisk(disk, this, group);
    SegmentedLog opened = SegmentedLog.open(journaled, settings.withGroup(group));
    journaled.begin();
    return opened;
  }

  /** Returns the number of writes that were replayed when the journal was opened. */
  public int replayedWrites() {
    return replayedWrites;
  }

  /** Returns the maximum size of the write in one entry, in bytes. */
  int recordBytesMax() {
    return recordBytesMax;
  }

  /**
   * Makes writes to a segment durable.
   *
   * @throws DiskFullException if the journal is out of space; the caller can sync the segment file
   *     instead
   * @throws IOException if the disk fails or has failed earlier
   */
  void write(JournaledFile file, List<byte[]> records) throws IOException {
    groupCommit.commit(new GroupCommit.Ticket(file, records));
  }

  /** Called when a segment is deleted. */
  void forget(int group, long segmentId) throws IOException {
    checkpoint.forget(group, segmentId);
  }

  /** Returns whether the file can be closed now. If not, it is released later. */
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
        // In the worst case, each record is written in a separate batch.
        worst += BatchFrame.spaceBytes(LogRecord.HEAD_BYTES + payload.length());
      }
    }
    ensureSpace(worst);
    log.append(log.lastIndex() == 0 ? new HardState(TERM, HardState.NONE) : null, entries);
    sync();
    for (GroupCommit.Ticket ticket : tickets) {
      checkpoint.markDirty(ticket.file());
    }
    advanceCheckpoint(BatchFrame.spaceBytes(bytes));
  }

  /**
   * Rule D5: after a failed sync the content of a file is unknown, so the journal must keep its
   * writes.
   */
  private void advanceCheckpoint(long bytes) throws IOException {
    try {
      checkpoint.step(bytes);
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  /**
   * Rejects a commit that does not fit before it starts, because it would otherwise stay pending in
   * the journal.
   */
  private void ensureSpace(long bytes) throws IOException {
    if (!syncIncomplete && !log.isFull()) {
      return;
    }
    if (fullCommits++ % FULL_COMMITS == 0) {
      sync();
      if (log.tryAllocate()) {
        fullCommits = 0;
      }
    }
    if (syncIncomplete || (log.isFull() && bytes > log.remainingBytes())) {
      throw new DiskFullException("no space left for the group journal; free disk space");
    }
  }

  private void sync() throws IOException {
    syncIncomplete = true;
    log.sync();
    syncIncomplete = false;
  }

  /**
   * Closes the journal and any segment files that it still holds open. Close the logs first.
   *
   * @throws IOException if the operating system reports an error
   */
  @Override
  public void close() throws IOException {
    try {
      groupCommit.runExclusively(checkpoint::close);
    } finally {
      log.close();
    }
  }
}
