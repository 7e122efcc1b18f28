package dev.balsa.log.snapshots;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.disk.SpaceClaim;
import dev.balsa.log.statefiles.FileDrafts;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.log.statefiles.FileRecheck;
import dev.balsa.log.statefiles.FileScrub;
import dev.balsa.log.statefiles.IncomingFiles;
import dev.balsa.log.statefiles.ListedFile;
import dev.balsa.log.statefiles.PinnedFiles;
import dev.balsa.log.statefiles.StateDirectory;
import dev.balsa.log.statefiles.StateFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The state files of a member's latest snapshot, and their durable list. Thread-safe. */
public final class SnapshotFiles {
  private record Listed(SnapshotMeta meta, FileList list) {}

  private final Disk disk;
  private final long owner;
  private final SpaceClaim.SpareSpace spares;
  private final Object committing;
  private final StateDirectory directory;
  private final IncomingFiles incoming;
  private final AtomicBoolean lackedSpace = new AtomicBoolean();
  private volatile @Nullable Listed listed;
  private volatile SpaceClaim spillSpace = SpaceClaim.none();

  /** Protects the files of a list whose write may have succeeded although it threw. */
  private StateFiles.@Nullable Pin inDoubt;

  SnapshotFiles(Disk disk, long owner, SpaceClaim.SpareSpace spares, Object committing) {
    this.disk = disk;
    this.owner = owner;
    this.spares = spares;
    this.committing = committing;
    this.directory = new StateDirectory(disk);
    this.incoming =
        new IncomingFiles(
            disk, directory, owner, new SpaceClaim(spares, /* mayUseReserve= */ false));
  }

  /** Returns the files that are being fetched from other members, for use by one thread. */
  public IncomingFiles incoming() {
    return incoming;
  }

  /** Returns a scrub of the listed files. */
  public FileScrub scrub() {
    return new FileScrub(disk, directory);
  }

  /** Returns a verifier of the reported files; see {@link FileRecheck#FileRecheck}. */
  public FileRecheck recheck(long intervalNanos) {
    return new FileRecheck(disk, directory, intervalNanos);
  }

  /** Pins the files of the latest snapshot. */
  public PinnedFiles pinListed() {
    synchronized (committing) {
      return PinnedFiles.pin(directory, list());
    }
  }

  /** Returns whether a file of the latest snapshot is known to be corrupt. */
  public boolean isCorrupt() {
    return directory.corruptFiles().stream().anyMatch(file -> directory.isListed(file.name()));
  }

  /** Returns whether a file of the given list is known to be corrupt. */
  boolean hasCorruptFile(FileList list) {
    return directory.corruptFiles().stream().anyMatch(file -> list.names().contains(file.name()));
  }

  /** Returns the directory of all state files, listed or not. */
  public StateDirectory directory() {
    return directory;
  }

  /** Returns the index of the latest snapshot, or 0 if it has no files. */
  public long index() {
    Listed now = listed;
    return now == null ? 0 : now.meta().index();
  }

  /** Returns the list of the latest snapshot, which is empty if it has none. */
  public FileList list() {
    Listed now = listed;
    return now == null ? FileList.EMPTY : now.list();
  }

  /**
   * Returns a destination for the files of a job.
   *
   * @param mayUseReserve see {@link Snapshots#create(SnapshotMeta, boolean, FileList)}; the log
   *     does not allocate the reserve again until {@link #releaseReserve} is called
   */
  public FileDrafts newFiles(boolean mayUseReserve) {
    SpaceClaim space =
        new SpaceClaim(
            includingReserve -> {
              lackedSpace.set(true);
              spares.release(includingReserve);
            },
            mayUseReserve);
    if (mayUseReserve) {
      spillSpace = space;
    }
    return directory.newFiles(space);
  }

  /** Called when the job that was allowed to use the reserve has ended. */
  public void releaseReserve() {
    spillSpace = SpaceClaim.none();
  }

  /** Returns whether a job has found the disk full since the last call. */
  public boolean pollLackedSpace() {
    return lackedSpace.get() && lackedSpace.getAndSet(false);
  }

  boolean isUsingReserve() {
    return spillSpace.isUsingReserve();
  }

  /**
   * Returns the free space that jobs need beyond what unfinished and obsolete files occupy. A job
   * that merges the largest file with smaller ones is assumed to write at most twice its size.
   */
  public long missingWorkingBytes() {
    long largest = list().files().stream().mapToLong(ListedFile::sizeBytes).max().orElse(0);
    return largest == 0 ? 0 : Math.max(0, 2 * largest - directory.unlistedBytes());
  }

  /**
   * Durably replaces the latest snapshot's list with another list of the same state (rule F3). Does
   * nothing if the current list is not the expected one.
   *
   * @param next the new list, whose files must be durable and pinned
   * @throws DiskFullException if the disk is full, in which case nothing has changed
   */
  public void replace(FileList expected, FileList next) throws IOException {
    synchronized (committing) {
      Listed now = listed;
      if (now != null && now.list().equals(expected)) {
        prepare(now.meta(), next, new SpaceClaim(spares, next.sizeBytes() < expected.sizeBytes()));
        installed(now.meta(), next);
      }
    }
  }

  /**
   * Rereads the latest snapshot's list, and rewrites it from memory if it is corrupt or missing.
   *
   * @return false if it was rewritten
   * @throws DiskFullException if it is corrupt and the disk is full
   */
  public boolean scrubList() throws IOException {
    synchronized (committing) {
      Listed now = listed;
      if (now == null) {
        return true;
      }
      try {
        FileList.read(disk, now.meta(), owner);
        return true;
      } catch (CorruptSnapshotException corrupt) {
        replace(now.list(), now.list());
        return false;
      } catch (IOException unreadable) {
        // This is no evidence of corruption, and the next round reads the list again.
        return true;
      }
    }
  }

  /** Writes the list, if any, of a snapshot that is about to be installed. */
  void prepare(SnapshotMeta meta, @Nullable FileList list, SpaceClaim space) throws IOException {
    if (list == null) {
      return;
    }
    StateFiles.Pin pin = directory.pin(list.names());
    inDoubt = pin;
    try {
      space.allocate(() -> {
        list.write(disk, meta, owner);
        return list;
      });
    } catch (DiskFullException full) {
      pin.close();
      throw full;
    }
  }

  /** Called when a snapshot and its list, if any, are durable. */
  void installed(SnapshotMeta meta, @Nullable FileList list) throws IOException {
    Listed before = listed;
    listed = list == null ? null : new Listed(meta, list);
    directory.setListed(list());
    if (list != null && inDoubt != null) {
      inDoubt.close();
    }
    String obsolete = before == null ? null : FileList.fileName(before.meta());
    if (obsolete != null && (list == null || !obsolete.equals(FileList.fileName(meta)))) {
      disk.delete(obsolete);
    }
  }

  /**
   * Pins the files of an open snapshot.
   *
   * @throws NoSuchFileException if it has files and has been replaced
   */
  PinnedFiles pin(SnapshotHeader header) throws NoSuchFileException {
    if (!header.hasFiles()) {
      return PinnedFiles.pin(directory, FileList.EMPTY);
    }
    synchronized (committing) {
      Listed now = listed;
      if (now == null || !now.meta().equals(header.meta())) {
        throw new NoSuchFileException(FileList.fileName(header.meta()));
      }
      return PinnedFiles.pin(directory, now.list());
    }
  }

  /** Reads the list of the latest snapshot, and deletes all other lists and files (rule F5). */
  void recover(@Nullable SnapshotMeta newest) throws IOException {
    List<String> lists = disk.list().stream().filter(FileList::isList).toList();
    String kept = null;
    if (newest != null && lists.contains(FileList.fileName(newest)) && hasFiles(newest)) {
      listed = new Listed(newest, FileList.read(disk, newest, owner));
      kept = FileList.fileName(newest);
    }
    for (String name : lists) {
      if (!name.equals(kept)) {
        // After a process crash, the snapshot that was found may not be the durable one.
        disk.sync();
        disk.delete(name);
      }
    }
    incoming.recover(newest == null ? 0 : newest.index(), list());
    directory.sweep(list());
  }

  private boolean hasFiles(SnapshotMeta meta) throws IOException {
    String name = SnapshotHeader.fileName(meta);
    try (Disk.File file = disk.open(name)) {
      return SnapshotScan.of(name, file, null).header().hasFiles();
    }
  }
}
