package dev.balsa.log.snapshots;

import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.disk.SpaceClaim;
import dev.balsa.log.disk.SpaceClaim.SpareSpace;
import dev.balsa.log.statefiles.FileList;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of one member, stored alongside its log. Thread-safe; the writers, receivers, and
 * readers that it creates are not.
 */
public final class Snapshots {
  /*
   * Only the latest snapshot is valid. A new one replaces it once its bytes are durable and
   * verified and its name is durable. The old file is then deleted as soon as its last reader is
   * closed. A committed file is never modified. "committing" is held during disk I/O; "lock" never
   * is.
   */
  private final Disk disk;
  private final LogSettings settings;
  private final SpareSpace spares;
  private final SnapshotFiles files;

  /** Minimum size of a snapshot file, in bytes. */
  public static final long SIZE_BYTES_MIN = SnapshotHeader.BYTES_MIN + SnapshotTrailer.BYTES;

  private final Object committing = new Object();
  private final Object lock = new Object();
  private final Map<SnapshotMeta, Integer> readers = new HashMap<>();
  private final Set<SnapshotMeta> replaced = new HashSet<>();
  private final Set<SnapshotDraft> open = ConcurrentHashMap.newKeySet();
  private @Nullable SnapshotMeta newest;
  private long drafts;
  private volatile long installs;
  private volatile long recentBytes;

  /** Creates the snapshot store of a recovered log. */
  public Snapshots(
      Disk disk, LogSettings settings, SpareSpace spares, @Nullable SnapshotMeta newest) {
    this.disk = disk;
    this.settings = settings;
    this.spares = spares;
    this.newest = newest;
    this.files = new SnapshotFiles(disk, settings.owner(), spares, committing);
  }

  /** Returns the state files of the latest snapshot. */
  public SnapshotFiles files() {
    return files;
  }

  /** Returns the latest durable snapshot, or null if there is none. */
  public @Nullable SnapshotMeta newest() {
    synchronized (lock) {
      return newest;
    }
  }

  /**
   * Returns the size of the most recently installed or opened snapshot, or 0 if there is none. This
   * is an estimate of the next snapshot's size.
   */
  public long recentBytes() {
    return recentBytes;
  }

  /**
   * Returns the free disk space; see {@link Disk#freeBytes}.
   *
   * @throws IOException if it cannot be determined
   */
  public long freeBytes() throws IOException {
    return disk.freeBytes();
  }

  /** Returns the size of the snapshots that are being written or received. */
  public long draftBytes() {
    return open.stream().mapToLong(SnapshotDraft::writtenBytes).sum();
  }

  /** Returns whether an unfinished snapshot is using the space of the reserve file. */
  public boolean isUsingReserve() {
    return open.stream().anyMatch(draft -> draft.space().isUsingReserve())
        || files.isUsingReserve();
  }

  /** Called when a draft has been installed or deleted. */
  void closed(SnapshotDraft draft) {
    open.remove(draft);
  }

  /** Starts writing a snapshot that has no state files and does not use the reserve. */
  public SnapshotWriter create(SnapshotMeta meta) throws IOException {
    return create(meta, /* mayUseReserve= */ false, /* list= */ null);
  }

  /**
   * Starts writing a snapshot of the local state.
   *
   * @param meta the last entry, which must be committed, and the configuration at that entry
   * @param mayUseReserve whether to delete the reserve file if the snapshot does not fit otherwise.
   *     Another process may then take the space, so this is for a snapshot that is expected to free
   *     more
   * @param list the state files, which must be durable and stay pinned until the writer is closed,
   *     or null if there are none
   * @throws DiskFullException if the disk is full
   * @throws IOException if an I/O error occurs
   */
  public SnapshotWriter create(SnapshotMeta meta, boolean mayUseReserve, @Nullable FileList list)
      throws IOException {
    SnapshotHeader header =
        new SnapshotHeader(settings.owner(), settings.snapshotChunkBytes(), meta, list != null);
    SnapshotDraft draft = draft(meta, mayUseReserve);
    draft.setFiles(list);
    return new SnapshotWriter(draft, header);
  }

  /**
   * Starts receiving a snapshot from another member.
   *
   * @param sizeBytes the sender's {@link SnapshotReader#sizeBytes}
   * @throws IllegalArgumentException if the size is less than {@link #SIZE_BYTES_MIN}
   * @throws DiskFullException if the disk is full
   * @throws IOException if an I/O error occurs
   */
  public SnapshotReceiver receive(SnapshotMeta meta, long sizeBytes) throws IOException {
    if (sizeBytes < SIZE_BYTES_MIN) {
      throw new IllegalArgumentException("invalid snapshot size: " + sizeBytes + " bytes");
    }
    return new SnapshotReceiver(draft(meta, false), meta, sizeBytes, settings);
  }

  /**
   * Checks that state files of the given total size fit, releasing the log's spare space if
   * necessary.
   *
   * @throws DiskFullException if they do not fit
   */
  public void checkSpace(long bytes) throws IOException {
    if (disk.freeBytes() < bytes) {
      spares.release(/* includingReserve= */ false);
    }
    if (disk.freeBytes() < bytes) {
      throw new DiskFullException("its files do not fit");
    }
  }

  /**
   * Opens a snapshot for reading. The reader should be closed promptly, because it prevents the
   * deletion of a replaced snapshot.
   *
   * @param meta a result of {@link #newest}
   * @throws NoSuchFileException if a newer snapshot has replaced it
   * @throws CorruptSnapshotException if its header or trailer is corrupt
   * @throws IOException if an I/O error occurs
   */
  public SnapshotReader open(SnapshotMeta meta) throws IOException {
    String name = SnapshotHeader.fileName(meta);
    synchronized (lock) {
      if (!meta.equals(newest) && !replaced.contains(meta)) {
        throw new NoSuchFileException(name);
      }
      readers.merge(meta, 1, Integer::sum);
    }
    Disk.File file = null;
    SnapshotReader reader = null;
    try {
      file = disk.open(name);
      SnapshotScan scan = SnapshotScan.of(name, file, settings);
      reader = new SnapshotReader(this, scan, file, files.pin(scan.header()));
      recentBytes = reader.sizeBytes();
      return reader;
    } finally {
      if (reader == null) {
        if (file != null) {
          file.close();
        }
        release(meta);
      }
    }
  }

  /**
   * Opens the latest snapshot; see {@link #open}.
   *
   * @throws NoSuchFileException if there is no snapshot
   */
  public SnapshotReader openNewest() throws IOException {
    while (true) {
      long installsBefore = installs;
      SnapshotMeta meta = newest();
      if (meta == null) {
        throw new NoSuchFileException("a snapshot");
      }
      try {
        return open(meta);
      } catch (NoSuchFileException replacedMeanwhile) {
        if (installs == installsBefore) {
          throw replacedMeanwhile;
        }
      }
    }
  }

  /**
   * Renames a verified, durable file to its final name, or deletes it if the latest snapshot
   * {@linkplain #supersedes supersedes} it. The list of its files, if any, becomes durable first
   * (rule F2).
   */
  void install(
      String draftName,
      SnapshotMeta meta,
      long sizeBytes,
      @Nullable FileList list,
      SpaceClaim space)
      throws IOException {
    synchronized (committing) {
      SnapshotMeta before = newest();
      if (before != null && supersedes(before, meta, list)) {
        disk.delete(draftName);
        return;
      }
      try {
        files.prepare(meta, list, space);
      } catch (DiskFullException full) {
        disk.delete(draftName);
        throw full;
      }
      disk.rename(draftName, SnapshotHeader.fileName(meta));
      disk.sync();
      recentBytes = sizeBytes;
      boolean isUnused = replace(meta);
      files.installed(meta, list);
      if (isUnused) {
        disk.delete(SnapshotHeader.fileName(Objects.requireNonNull(before)));
      }
    }
  }

  /**
   * Returns whether to keep the latest snapshot instead of a new one. A local snapshot may end just
   * after a repair has received one of the same entry, and must not bring the corrupt file back.
   */
  private boolean supersedes(SnapshotMeta latest, SnapshotMeta meta, @Nullable FileList list) {
    if (latest.index() != meta.index()) {
      return latest.index() > meta.index();
    }
    return list != null && files.hasCorruptFile(list) && !files.isCorrupt();
  }

  /**
   * Called when a reader is closed. Deletes the file if it was replaced and has no other readers.
   */
  public void release(SnapshotMeta meta) throws IOException {
    synchronized (lock) {
      if (readers.merge(meta, -1, Integer::sum) > 0) {
        return;
      }
      readers.remove(meta);
      if (!replaced.remove(meta)) {
        return;
      }
    }
    disk.delete(SnapshotHeader.fileName(meta));
  }

  /** Deletes incomplete and obsolete snapshots. Must be called before any snapshot is in use. */
  public void sweep() throws IOException {
    SnapshotMeta kept = newest();
    for (String name : new ArrayList<>(disk.list())) {
      boolean counts = kept != null && name.equals(SnapshotHeader.fileName(kept));
      if (SnapshotHeader.isNew(name) || (SnapshotHeader.isSnapshot(name) && !counts)) {
        disk.delete(name);
      }
    }
    files.recover(kept);
  }

  /** Makes a snapshot the latest, and returns whether the previous file can be deleted now. */
  private boolean replace(SnapshotMeta meta) {
    synchronized (lock) {
      SnapshotMeta before = newest;
      newest = meta;
      installs = installs + 1;
      if (before == null || SnapshotHeader.fileName(before).equals(SnapshotHeader.fileName(meta))) {
        return false;
      }
      if (readers.containsKey(before)) {
        replaced.add(before);
        return false;
      }
      return true;
    }
  }

  private SnapshotDraft draft(SnapshotMeta meta, boolean mayUseReserve) throws IOException {
    long ordinal;
    synchronized (lock) {
      ordinal = ++drafts;
    }
    String name = SnapshotHeader.newFileName(meta, ordinal);
    SpaceClaim space = new SpaceClaim(spares, mayUseReserve);
    SnapshotDraft draft = new SnapshotDraft(this, disk, settings, name, meta, space);
    open.add(draft);
    return draft;
  }

  /**
   * The result of a search for snapshots.
   *
   * @param newest the latest complete snapshot, or null if there is none
   * @param sizeBytes the size of its file
   * @param files its state files, or null if it has no list
   * @param unusable the errors of newer, corrupt snapshots
   */
  public record Found(
      @Nullable SnapshotMeta newest,
      long sizeBytes,
      @Nullable FileList files,
      List<CorruptSnapshotException> unusable) {
    /** Returns the file name of any snapshot found, or null if there is none. */
    public @Nullable String anyName() {
      if (newest != null) {
        return SnapshotHeader.fileName(newest);
      }
      return unusable.isEmpty() ? null : unusable.getFirst().file();
    }

    /**
     * Returns why a log with the given start cannot be used with these snapshots, or null if it
     * can. A snapshot must cover the entries before the start.
     */
    public @Nullable CorruptLogException validate(LogId start) {
      boolean covered =
          start.index() == 0
              || (newest != null
                  && newest.index() >= start.index()
                  && newest.term() >= start.term()
                  && (newest.index() > start.index() || newest.term() == start.term()));
      if (covered) {
        return null;
      }
      String needs =
          "the log starts after entry "
              + start.index()
              + " of term "
              + start.term()
              + ", so it requires a snapshot of that entry or a later one, but ";
      return unusable.isEmpty()
          ? new CorruptLogException(
              SnapshotHeader.fileName(start.index(), start.term()), 0, 1, needs + "there is none")
          : new CorruptLogException(
              unusable.getFirst().file(),
              unusable.getFirst().offset(),
              1,
              needs + "this one is corrupt: " + unusable.getFirst().why());
    }
  }

  /**
   * Finds the latest complete snapshot among the given files, without modifying any.
   *
   * @param settings the required owner, or null to accept any
   */
  public static Found find(Disk disk, List<String> names, @Nullable LogSettings settings)
      throws IOException {
    List<CorruptSnapshotException> unusable = new ArrayList<>();
    List<String> snapshots = names.stream().filter(SnapshotHeader::isSnapshot).sorted().toList();
    for (String name : snapshots.reversed()) {
      try (Disk.File file = disk.open(name)) {
        SnapshotScan scan = SnapshotScan.of(name, file, settings);
        SnapshotMeta meta = scan.header().meta();
        if (!SnapshotHeader.fileName(meta).equals(name)) {
          throw new CorruptSnapshotException(name, 0, "the file contains " + meta);
        }
        scan.checkAll();
        SnapshotHeader header = scan.header();
        FileList files = header.hasFiles() ? FileList.read(disk, meta, header.owner()) : null;
        return new Found(meta, scan.sizeBytes(), files, unusable);
      } catch (CorruptSnapshotException e) {
        unusable.add(e);
      }
    }
    return new Found(null, 0, null, unusable);
  }
}
