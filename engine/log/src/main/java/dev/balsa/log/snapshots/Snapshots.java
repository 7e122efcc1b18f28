package dev.balsa.log.snapshots;

import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.DamagedLogException;
import dev.balsa.log.DamagedSnapshotException;
import dev.balsa.log.Disk;
import dev.balsa.log.LogSettings;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of one server, in files beside its log. Safe for use by many threads, each with its
 * own writers, receivers and readers.
 */
public final class Snapshots {
  /*
   * Only the newest snapshot is valid. A new one replaces it after its bytes are durable, were
   * read back, and its name is durable. Then the old file is deleted, or stays until its last
   * reader is closed. A valid file is never written again. "committing" is held during disk
   * operations, "lock" never.
   */
  private final Disk disk;
  private final LogSettings settings;
  private final SpareSpace spares;

  /** Length of the shortest snapshot, in bytes. */
  public static final long SIZE_BYTES_MIN = SnapshotHeader.BYTES_MIN + SnapshotEnd.BYTES;

  private final Object committing = new Object();
  private final Object lock = new Object();
  private final Map<SnapshotMeta, Integer> readers = new HashMap<>();
  private final Set<SnapshotMeta> replaced = new HashSet<>();
  private @Nullable SnapshotMeta newest;
  private long drafts;
  private volatile long recentBytes;

  /** Disk space that the log holds in advance, and gives up when a snapshot needs it. */
  public interface SpareSpace {
    /** Deletes the spare files. */
    void release() throws IOException;
  }

  /** Creates the snapshots of a log that has been recovered. */
  public Snapshots(
      Disk disk, LogSettings settings, SpareSpace spares, @Nullable SnapshotMeta newest) {
    this.disk = disk;
    this.settings = settings;
    this.spares = spares;
    this.newest = newest;
  }

  /** The newest durable snapshot, null if there is none. */
  public @Nullable SnapshotMeta newest() {
    synchronized (lock) {
      return newest;
    }
  }

  /**
   * The size of the snapshot that was last installed or opened, 0 before that: an estimate of the
   * next one.
   */
  public long recentBytes() {
    return recentBytes;
  }

  /**
   * The free space for snapshots and log, as {@link Disk#freeBytes}.
   *
   * @throws IOException if it is not known
   */
  public long freeBytes() throws IOException {
    return disk.freeBytes();
  }

  /** Deletes the spare segments, because a snapshot had no room. */
  public void makeRoom() throws IOException {
    spares.release();
  }

  /**
   * Begins to write a snapshot of this member's own state.
   *
   * @param meta the last entry in it, which must be committed, and the configuration there
   * @throws dev.balsa.log.DiskFullException if there is no room
   * @throws IOException if the disk fails
   */
  public SnapshotWriter create(SnapshotMeta meta) throws IOException {
    SnapshotHeader header =
        new SnapshotHeader(settings.owner(), settings.group(), settings.snapshotChunkBytes(), meta);
    return new SnapshotWriter(draft(meta), header, settings.snapshotFingerprintsMax());
  }

  /**
   * Begins to receive a snapshot from another member.
   *
   * @param sizeBytes length of the file there, as {@link SnapshotReader#sizeBytes} returns it
   * @throws IllegalArgumentException if it is below {@link #SIZE_BYTES_MIN}
   * @throws dev.balsa.log.DiskFullException if there is no room
   * @throws IOException if the disk fails
   */
  public SnapshotReceiver receive(SnapshotMeta meta, long sizeBytes) throws IOException {
    return receive(meta, sizeBytes, true, null);
  }

  /**
   * As {@link #receive(SnapshotMeta, long)}, with a choice of the reused chunks.
   *
   * @param reuses whether to copy chunks from the newest snapshot of this member
   * @param before an unfinished snapshot whose chunks are copied as well; it is closed after that,
   *     or with the new one
   */
  public SnapshotReceiver receive(
      SnapshotMeta meta, long sizeBytes, boolean reuses, @Nullable SnapshotReceiver before)
      throws IOException {
    if (sizeBytes < SIZE_BYTES_MIN) {
      throw new IllegalArgumentException("no snapshot has " + sizeBytes + " bytes");
    }
    return new SnapshotReceiver(
        draft(meta), meta, sizeBytes, settings, reuses ? this : null, before);
  }

  /**
   * Opens a snapshot for reading. Close the reader soon, so that the file can be deleted when a
   * newer one exists.
   *
   * @param meta a result of {@link #newest}
   * @throws NoSuchFileException if a newer snapshot has replaced it
   * @throws DamagedSnapshotException if the first or last bytes have changed
   * @throws IOException if the disk fails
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
      reader = new SnapshotReader(this, SnapshotScan.of(name, file, settings), file);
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
   * Opens the newest snapshot, as {@link #open} does.
   *
   * @throws NoSuchFileException if there is none
   */
  public SnapshotReader openNewest() throws IOException {
    while (true) {
      SnapshotMeta meta = newest();
      if (meta == null) {
        throw new NoSuchFileException("a snapshot");
      }
      try {
        return open(meta);
      } catch (NoSuchFileException replacedMeanwhile) {
        if (meta.equals(newest())) {
          throw replacedMeanwhile;
        }
      }
    }
  }

  /** Renames a checked and durable file to its valid name, unless a newer snapshot exists. */
  public void install(String draftName, SnapshotMeta meta, long sizeBytes) throws IOException {
    synchronized (committing) {
      SnapshotMeta before = newest();
      if (before != null && before.index() > meta.index()) {
        disk.delete(draftName);
        return;
      }
      disk.rename(draftName, SnapshotHeader.fileName(meta));
      disk.sync();
      recentBytes = sizeBytes;
      if (replace(meta)) {
        disk.delete(SnapshotHeader.fileName(Objects.requireNonNull(before)));
      }
    }
  }

  /** A reader was closed. Deletes the file if it was replaced and has no other readers. */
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

  /** Deletes unfinished and old snapshots. Called before any is in use. */
  public void sweep() throws IOException {
    SnapshotMeta kept = newest();
    for (String name : new ArrayList<>(disk.list())) {
      boolean counts = kept != null && name.equals(SnapshotHeader.fileName(kept));
      if (SnapshotHeader.isNew(name) || (SnapshotHeader.isSnapshot(name) && !counts)) {
        disk.delete(name);
      }
    }
  }

  /** Makes a snapshot the newest. Returns whether the file before it can be deleted now. */
  private boolean replace(SnapshotMeta meta) {
    synchronized (lock) {
      SnapshotMeta before = newest;
      newest = meta;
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

  private SnapshotDraft draft(SnapshotMeta meta) throws IOException {
    long ordinal;
    synchronized (lock) {
      ordinal = ++drafts;
    }
    String name = SnapshotHeader.newFileName(meta, ordinal);
    return new SnapshotDraft(this, disk, settings, name, meta);
  }

  /**
   * The result of a search for snapshots.
   *
   * @param newest the newest complete one, null if there is none
   * @param sizeBytes length of its file
   * @param unusable newer ones that are damaged
   */
  public record Found(
      @Nullable SnapshotMeta newest, long sizeBytes, List<DamagedSnapshotException> unusable) {
    /** The file name of any of them, null if there is none. */
    public @Nullable String anyName() {
      if (newest != null) {
        return SnapshotHeader.fileName(newest);
      }
      return unusable.isEmpty() ? null : unusable.getFirst().file();
    }

    /**
     * Why a log with this start cannot be used with these snapshots, or null if it can: a snapshot
     * must replace the entries before the start.
     */
    public @Nullable DamagedLogException complaint(LogId start) {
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
          "the log begins after entry "
              + start.index()
              + " of term "
              + start.term()
              + ", so a snapshot of that entry or a later one is needed, and ";
      return unusable.isEmpty()
          ? new DamagedLogException(
              SnapshotHeader.fileName(start.index(), start.term()), 0, 1, needs + "there is none")
          : new DamagedLogException(
              unusable.getFirst().file(),
              unusable.getFirst().offset(),
              1,
              needs + "this one is damaged: " + unusable.getFirst().why());
    }
  }

  /**
   * Reads the snapshots among some files and finds the newest complete one. Changes nothing.
   *
   * @param settings owner and group that the snapshots must have, or null to accept any
   */
  public static Found find(Disk disk, List<String> names, @Nullable LogSettings settings)
      throws IOException {
    List<DamagedSnapshotException> unusable = new ArrayList<>();
    List<String> snapshots = names.stream().filter(SnapshotHeader::isSnapshot).sorted().toList();
    for (String name : snapshots.reversed()) {
      try (Disk.File file = disk.open(name)) {
        SnapshotScan scan = SnapshotScan.of(name, file, settings);
        SnapshotMeta meta = scan.header().meta();
        if (!SnapshotHeader.fileName(meta).equals(name)) {
          throw new DamagedSnapshotException(name, 0, "the file holds " + meta);
        }
        scan.checkAll();
        return new Found(meta, scan.sizeBytes(), unusable);
      } catch (DamagedSnapshotException e) {
        unusable.add(e);
      }
    }
    return new Found(null, 0, unusable);
  }
}
