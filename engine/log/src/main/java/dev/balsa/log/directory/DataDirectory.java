package dev.balsa.log.directory;

import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Configuration.Address;
import dev.balsa.log.Disk;
import dev.balsa.log.LogSettings;
import dev.balsa.log.RecordedLevel;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.directory.DataDirectoryException.Problem;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.disk.StrictFiles;
import dev.balsa.log.segments.SegmentHeader;
import dev.balsa.log.segments.SegmentedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory that holds all durable data of one member. Only one process can open it at a time.
 * Thread-safe, except for {@link #openLog} and {@link #close}.
 */
public final class DataDirectory implements RecordedLevel, AutoCloseable {
  /** The subdirectory in which a restore or import stages its files. */
  public static final String UNFINISHED = "unfinished";

  private final Path directory;
  private final DirectoryLock lock;
  private final FileDisk disk;
  private final IdentityFile identityFile;
  private final int highestLevel;

  /** The highest segment number seen so far. Guarded by this. */
  private long newestSegment;

  private volatile @Nullable SegmentedLog openedLog;

  private DataDirectory(
      Path directory,
      DirectoryLock lock,
      FileDisk disk,
      IdentityFile identityFile,
      int highestLevel) {
    this.directory = directory;
    this.lock = lock;
    this.disk = disk;
    this.identityFile = identityFile;
    this.highestLevel = highestLevel;
  }

  /** Like {@link #open(Path, long, long, Bootstrap, int)}, for {@link ClusterLevel#LATEST}. */
  public static DataDirectory open(
      Path directory, long clusterId, long memberId, Bootstrap bootstrap)
      throws DataDirectoryException {
    return open(directory, clusterId, memberId, bootstrap, ClusterLevel.LATEST);
  }

  /**
   * Opens a member's data directory. If it does not exist, creates it with access for the current
   * user only.
   *
   * @param memberId the member number; {@link #identity} may return the ID of a replacement
   * @param bootstrap the value to store if the directory is new: {@link Bootstrap#of} or {@link
   *     Bootstrap#JOINING}. A replacement always joins. For an existing directory, {@link
   *     #bootstrap} returns the stored value
   * @param highestLevel the highest cluster level that the member's build supports
   * @throws DataDirectoryException if the directory is in use, belongs to another cluster or
   *     member, is at a higher level, has missing or corrupt data, or is not writable; see {@link
   *     DataDirectoryException#problem}
   */
  public static DataDirectory open(
      Path directory, long clusterId, long memberId, Bootstrap bootstrap, int highestLevel)
      throws DataDirectoryException {
    return open(
        directory,
        clusterId,
        memberId,
        bootstrap,
        highestLevel,
        /* acceptsFenced= */ false,
        new SecureRandom()::nextLong);
  }

  /**
   * Like {@link #open(Path, long, long, Bootstrap, int)}, but also opens a fenced directory, and
   * takes the source of random IDs.
   *
   * @param acceptsFenced whether to open a fenced directory. The caller must then call {@link
   *     #recover} before the member runs
   */
  public static DataDirectory open(
      Path directory,
      long clusterId,
      long memberId,
      Bootstrap bootstrap,
      int highestLevel,
      boolean acceptsFenced,
      LongSupplier random)
      throws DataDirectoryException {
    try {
      createDirectory(directory.toAbsolutePath());
      DirectoryLayout.requireNotMisplaced(directory, directory.resolve(DirectoryLayout.MEMBER));
      FileFormats.check(directory, highestLevel);
      Path real = directory.toRealPath();
      DirectoryLock lock = DirectoryLock.acquire(directory);
      FileDisk disk = FileDisk.withReserve(real);
      boolean opened = false;
      try {
        boolean succeeds = disk.list().contains(DirectoryArchive.MARK);
        IdentityFile identity =
            IdentityFile.open(
                disk,
                directory,
                clusterId,
                succeeds ? MemberId.successor(MemberId.number(memberId), random) : memberId,
                succeeds ? Bootstrap.JOINING.withAliases(bootstrap.aliases()) : bootstrap,
                highestLevel,
                acceptsFenced,
                random);
        opened = true;
        return new DataDirectory(real, lock, disk, identity, highestLevel);
      } finally {
        if (!opened) {
          close(disk, lock);
        }
      }
    } catch (DataDirectoryException e) {
      throw e;
    } catch (IOException e) {
      throw new DataDirectoryException(directory, e);
    }
  }

  /**
   * Moves a member's own files to a subdirectory named {@code lost-1}, {@code lost-2}, and so on.
   * The next member to open the directory is a replacement; see {@link MemberId}. If this call is
   * interrupted, the directory is either intact or cannot be opened until the call is repeated.
   *
   * @return the subdirectory
   * @throws DataDirectoryException if the directory is in use
   * @throws IOException if an I/O error occurs
   */
  public static Path setAside(Path directory) throws IOException {
    return DirectoryArchive.setAside(directory);
  }

  /**
   * Deletes the files of a stopped member, including those that were {@linkplain #setAside set
   * aside}. The directory and all other files remain.
   *
   * @return whether there were any
   */
  public static boolean deleteOwnFiles(Path directory) throws IOException {
    return DirectoryArchive.deleteOwnFiles(directory);
  }

  /**
   * Deletes the data that was {@linkplain #setAside set aside}, if this member is a replacement
   * that has {@linkplain #joined joined} its cluster. The data of an earlier cluster is kept.
   * Thread-safe.
   *
   * @return the deleted subdirectories
   * @throws IOException if an I/O error occurs; the call may be retried
   */
  public List<Path> deleteReplacedData() throws IOException {
    long formedId = identity().formedId();
    boolean isAccepted = MemberId.isSuccessor(identity().memberId()) && formedId != 0;
    return isAccepted ? DirectoryArchive.deleteReplaced(directory, formedId) : List.of();
  }

  /** Returns this member's identity, including the current boot counter. */
  public Identity identity() {
    return identityFile.identity();
  }

  /**
   * Returns the highest {@linkplain ClusterLevel cluster level} that was recorded. Thread-safe;
   * does not block.
   */
  @Override
  public int level() {
    return identityFile.level();
  }

  /**
   * Durably records a cluster level, so that no build below it can open this directory. Call it
   * before writing anything of that level. Has no effect unless the level is above {@link #level}.
   * Thread-safe.
   *
   * @throws UnsupportedFormatException if this build does not support the level
   * @throws IOException if an I/O error occurs; the call may be retried
   */
  @Override
  public void raiseLevel(int level) throws IOException {
    UnsupportedFormatException.checkLevel("the cluster", level, highestLevel);
    identityFile.raiseLevel(level);
  }

  /** Returns the cluster's initial configuration, as stored at the first start. */
  public Bootstrap bootstrap() {
    return identityFile.bootstrap();
  }

  /**
   * Durably records that a member in state {@link Bootstrap#JOINING} or {@link Bootstrap#unformed}
   * has joined a cluster. Has no effect if it has already joined that cluster. Thread-safe.
   *
   * @param bootstrapId the {@link Bootstrap#id} of the member that accepted it
   * @throws IllegalStateException if this member belongs to another cluster
   * @throws IOException if an I/O error occurs; the call may be retried
   */
  public void joined(long bootstrapId) throws IOException {
    identityFile.joined(bootstrapId);
  }

  /**
   * Returns the members and addresses configured at the last successful start, in ascending order.
   */
  public List<Address> startedWith() {
    return identityFile.startedWith();
  }

  /**
   * Stores the members and addresses configured for this start. Thread-safe.
   *
   * @param members at most {@link dev.balsa.core.Configuration#VOTERS_MAX} members, in ascending
   *     order
   * @throws IOException if an I/O error occurs
   */
  public void startedWith(List<Address> members) throws IOException {
    identityFile.startedWith(members);
  }

  /** Returns the stored known peers. */
  public List<KnownPeer> knownPeers() {
    return identityFile.knownPeers();
  }

  /**
   * Replaces the stored known peers. Thread-safe.
   *
   * @param members at most {@link KnownPeer#MAX} peers, as selected by {@code Admission}
   * @throws IOException if an I/O error occurs; the previous list is retained
   */
  public void storeKnownPeers(List<KnownPeer> members) throws IOException {
    identityFile.storeKnownPeers(members);
  }

  /**
   * Fences this directory, so that its member never runs in this cluster again. Thread-safe.
   *
   * @throws IOException if an I/O error occurs
   */
  public void fence(FencedDirectory fencedDirectory) throws IOException {
    identityFile.fence(fencedDirectory);
  }

  /**
   * Moves this member to a new cluster that no other member belongs to, and lifts a fence.
   * Thread-safe.
   *
   * @param voters the initial voters; if this member is the only one, the {@link Bootstrap#id} is
   *     generated at the next start
   * @throws IOException if an I/O error occurs; the member then belongs to either the old or the
   *     new cluster
   */
  public void recover(long newClusterId, List<Long> voters) throws IOException {
    identityFile.recover(newClusterId, voters, new SecureRandom()::nextLong);
  }

  /**
   * Returns whether the directory and its latest segment still exist at the original path. If not,
   * the directory was deleted, renamed, replaced, or unmounted, and data written now would be
   * missing after a restart. Thread-safe; may block on disk I/O.
   */
  public boolean isInPlace() {
    return lock.isInPlace() && hasNewestSegment();
  }

  /**
   * An open log deletes only its oldest segments, so the highest number never decreases. That
   * number may belong to the ready file, so the open segment is checked as well.
   */
  private synchronized boolean hasNewestSegment() {
    SegmentedLog log = openedLog;
    long open = log == null ? 0 : log.openSegmentId();
    try {
      List<String> names = disk.list();
      long newest = names.stream().mapToLong(SegmentHeader::idOf).max().orElse(0);
      boolean hasOpen =
          log == null || log.openSegmentId() > open || names.contains(SegmentHeader.fileName(open));
      boolean isThere = hasOpen && newest >= newestSegment;
      newestSegment = Math.max(newest, newestSegment);
      return isThere;
    } catch (IOException unclear) {
      // The log detects disk failures separately.
      return true;
    }
  }

  /** Returns the real path of the directory, with symbolic links resolved. */
  public Path path() {
    return directory;
  }

  /** Returns the directory as a {@link Disk}. */
  public Disk disk() {
    return disk;
  }

  /**
   * Opens the log and records that it exists, so that a later start fails if it is missing. If the
   * member was restored and its cluster has not formed, this also raises the term to the wall-clock
   * time in milliseconds, and a single voter generates the ID of its cluster.
   *
   * @param settings the log settings; the owner is replaced by this directory's ID
   * @throws dev.balsa.log.CorruptLogException see {@link SegmentedLog#open}
   * @throws IOException see {@link SegmentedLog#open}
   */
  public SegmentedLog openLog(LogSettings settings) throws IOException {
    return openLog(settings, InstantSource.system());
  }

  /** Like {@link #openLog(LogSettings)}, with the given wall clock. */
  public SegmentedLog openLog(LogSettings settings, InstantSource clock) throws IOException {
    LogSettings own = settings.withOwner(identity().directoryId());
    RestoredStart.prepare(identityFile, disk, own, clock.millis());
    SegmentedLog log = SegmentedLog.open(disk, own);
    boolean remembered = false;
    try {
      identityFile.markLogCreated();
      log.recordLevelIn(this);
      openedLog = log;
      hasNewestSegment();
      remembered = true;
      return log;
    } finally {
      if (!remembered) {
        log.close();
      }
    }
  }

  /**
   * Closes all files that are still open and releases the directory lock. The log must be closed
   * first.
   *
   * @throws IOException if an I/O error occurs
   */
  @Override
  public void close() throws IOException {
    close(disk, lock);
  }

  private static void close(FileDisk disk, DirectoryLock lock) throws IOException {
    try (lock) {
      disk.closeAll();
    }
  }

  /**
   * Returns the ID of the process that has locked a directory, or 0 if none has. This never makes
   * the start of a member fail, and does not depend on any clock.
   */
  public static long lockHolder(Path directory) throws IOException {
    Problem.Locked holder = DirectoryLock.holder(directory);
    return holder == null ? 0 : holder.pid();
  }

  /**
   * Checks that a directory does not contain an incomplete restore or import.
   *
   * @throws DataDirectoryException if it does
   */
  public static void requireFinished(Path directory) throws IOException {
    DirectoryLock.requireFinished(directory, "");
  }

  /**
   * Durably creates a directory and its parents, unless they exist, with access for the current
   * user only. The path must be absolute.
   */
  public static void createDirectory(Path directory) throws IOException {
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      create(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } else {
      create(directory);
    }
  }

  private static void create(Path directory, FileAttribute<?>... attributes) throws IOException {
    Path parent = directory.getParent();
    if (parent == null) {
      return;
    }
    if (StrictFiles.isDirectory(directory)) {
      try {
        // The process that created the directory may have ended without syncing it.
        FileDisk.at(parent).sync();
      } catch (IOException notOurs) {
        // The parent of a mount point can be unreadable or read-only.
      }
    } else {
      create(parent, attributes);
      Files.createDirectories(directory, attributes);
      FileDisk.at(parent).sync();
    }
  }

  /** Durably deletes a subdirectory and its contents, if it exists. */
  static void deleteTree(Path root) throws IOException {
    if (StrictFiles.exists(root)) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
      FileDisk.at(Objects.requireNonNull(root.toAbsolutePath().getParent())).sync();
    }
  }
}
