package dev.balsa.log.directory;

import dev.balsa.core.Configuration;
import dev.balsa.core.Configuration.Address;
import dev.balsa.log.DamagedLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.LogSettings;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.SegmentHeader;
import dev.balsa.log.segments.SegmentedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The directory with all durable data of one member. Only one process can have it open. For one
 * thread, except {@link #disk} and {@link #identity}.
 */
public final class DataDirectory implements AutoCloseable {
  /** The folder in which a restore or an import makes the files, until they are complete. */
  public static final String UNFINISHED = "unfinished";

  private final Path directory;
  private final DirectoryLock lock;
  private final FileDisk disk;
  private final IdentityFile identityFile;

  /** The highest segment number seen so far. Guarded by this. */
  private long newestSegment;

  private DataDirectory(
      Path directory, DirectoryLock lock, FileDisk disk, IdentityFile identityFile) {
    this.directory = directory;
    this.lock = lock;
    this.disk = disk;
    this.identityFile = identityFile;
  }

  /**
   * Opens the data directory of a member. Creates it, readable only by this user, if it does not
   * exist.
   *
   * @param memberId the number of the member; {@link #identity} may have the id of a replacement
   * @param bootstrap the beginning of the cluster, stored if the directory is new: {@link
   *     Bootstrap#of}, or {@link Bootstrap#JOINING}. A replacement always joins. For an existing
   *     directory {@link #bootstrap} returns the stored value
   * @throws DataDirectoryException if a running process has it open, it belongs to another cluster
   *     or member, its data is missing or damaged, or it cannot be written; {@link
   *     DataDirectoryException#problem} says which
   */
  public static DataDirectory open(
      Path directory, long clusterId, long memberId, Bootstrap bootstrap)
      throws DataDirectoryException {
    return open(directory, clusterId, memberId, bootstrap, new SecureRandom()::nextLong);
  }

  /**
   * As {@link #open(Path, long, long, Bootstrap)}, with a source for the directory id of a new
   * directory.
   */
  static DataDirectory open(
      Path directory, long clusterId, long memberId, Bootstrap bootstrap, LongSupplier random)
      throws DataDirectoryException {
    try {
      make(directory.toAbsolutePath());
      FileFormats.check(directory);
      DirectoryLock lock = DirectoryLock.acquire(directory);
      boolean opened = false;
      try {
        Path real = directory.toRealPath();
        FileDisk disk = FileDisk.at(real);
        boolean succeeds = disk.list().contains(DirectoryArchive.MARK);
        IdentityFile identity =
            IdentityFile.open(
                disk,
                directory,
                clusterId,
                succeeds ? MemberId.successor(memberId, random) : memberId,
                succeeds ? Bootstrap.JOINING : bootstrap,
                random);
        opened = true;
        return new DataDirectory(real, lock, disk, identity);
      } finally {
        if (!opened) {
          lock.close();
        }
      }
    } catch (DataDirectoryException e) {
      throw e;
    } catch (IOException e) {
      throw new DataDirectoryException(directory, e);
    }
  }

  /**
   * Moves the content of a data directory into a folder {@code lost-1}, {@code lost-2} and so on
   * inside it. The next member to open the directory is a replacement, see {@link MemberId}. If
   * this is interrupted, the directory cannot be opened until the call is repeated.
   *
   * @return the folder
   * @throws DataDirectoryException if a running process has the directory open
   * @throws IOException if the disk fails
   */
  public static Path setAside(Path directory) throws IOException {
    return DirectoryArchive.setAside(directory);
  }

  /** The identity of this member, with the number of this start. */
  public Identity identity() {
    return identityFile.identity();
  }

  /** The beginning of this member's cluster, as its first start stored it. */
  public Bootstrap bootstrap() {
    return identityFile.bootstrap();
  }

  /**
   * Stores durably that a member with {@link Bootstrap#JOINING} or {@link Bootstrap#unformed} has
   * joined a cluster. No effect if it had joined this one before. For any thread.
   *
   * @param bootstrapId {@link Bootstrap#id} of the member that accepted it
   * @throws IllegalStateException if this member belongs to another cluster
   * @throws IOException if the disk fails; the call may be repeated
   */
  public void joined(long bootstrapId) throws IOException {
    identityFile.joined(bootstrapId);
  }

  /** The members and addresses in the settings of the last successful start, ascending. */
  public List<Address> startedWith() {
    return identityFile.startedWith();
  }

  /**
   * Stores the members and addresses in the settings of this start. For any thread.
   *
   * @param members ascending; at most {@link Configuration#VOTERS_MAX}
   * @throws IOException if the disk fails
   */
  public void startedWith(List<Address> members) throws IOException {
    identityFile.startedWith(members);
  }

  /** The peers that this member has met. */
  public List<KnownPeer> knownPeers() {
    return identityFile.knownPeers();
  }

  /**
   * Replaces the stored known peers. For any thread.
   *
   * @param members at most {@link KnownPeer#MAX}; {@code Admission} decides which of them to keep
   * @throws IOException if the disk fails; the old list stays
   */
  public void remember(List<KnownPeer> members) throws IOException {
    identityFile.remember(members);
  }

  /**
   * Fences this directory: it can never be opened again. For any thread.
   *
   * @throws IOException if the disk fails
   */
  public void retire(FencedDirectory fencedDirectory) throws IOException {
    identityFile.retire(fencedDirectory);
  }

  /**
   * Makes this member the only one of a new cluster, which draws its {@link Bootstrap#id} at the
   * next start. For any thread.
   *
   * @throws IOException if the disk fails; the member then belongs to one of the two clusters
   */
  public void recover(long newClusterId) throws IOException {
    identityFile.recover(newClusterId, new SecureRandom()::nextLong);
  }

  /**
   * Whether the directory is still at its place, with the newest segment of its log. If not, it was
   * deleted, renamed or replaced, or its file system was unmounted, and the next start would not
   * find the data that is written now. For any thread; may take as long as a disk access.
   */
  public boolean isInPlace() {
    return lock.isInPlace() && hasNewestSegment();
  }

  /** A running log deletes only its oldest segments, so the highest number never decreases. */
  private synchronized boolean hasNewestSegment() {
    try {
      long newest = disk.list().stream().mapToLong(SegmentHeader::idOf).max().orElse(0);
      boolean isThere = newest >= newestSegment;
      newestSegment = Math.max(newest, newestSegment);
      return isThere;
    } catch (IOException unclear) {
      // The log notices a failed disk by itself.
      return true;
    }
  }

  /** The path of the directory, without symbolic links. */
  public Path path() {
    return directory;
  }

  /** The files of the directory. */
  public Disk disk() {
    return disk;
  }

  /**
   * Opens the log in this directory, and stores that it exists: a later start without it is
   * refused. If the member was restored and its cluster has not formed, this also raises the term
   * to the wall clock in milliseconds, and a single voter draws the id of its cluster.
   *
   * @param settings this directory's id replaces the owner in them
   * @throws DamagedLogException as {@link SegmentedLog#open}
   * @throws IOException as {@link SegmentedLog#open}
   */
  public SegmentedLog openLog(LogSettings settings) throws IOException {
    LogSettings own = settings.withOwner(identity().directoryId());
    RestoredStart.prepare(identityFile, disk, own, System.currentTimeMillis());
    SegmentedLog log = SegmentedLog.open(disk, own);
    boolean remembered = false;
    try {
      identityFile.logMade();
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
   * Releases the directory for other processes. Close the log first.
   *
   * @throws IOException if the operating system reports an error
   */
  @Override
  public void close() throws IOException {
    lock.close();
  }

  /**
   * Creates a directory durably, readable only by this user, unless it exists. The path is
   * absolute.
   */
  public static void make(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    Path parent = directory.getParent();
    Path existing = parent;
    while (existing != null && !Files.isDirectory(existing)) {
      existing = existing.getParent();
    }
    if (parent == null || existing == null) {
      throw new IOException("there is no directory to make it in");
    }
    Files.createDirectories(parent);
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createDirectory(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } else {
      Files.createDirectory(directory);
    }
    for (Path path = parent; path != null; path = path.equals(existing) ? null : path.getParent()) {
      FileDisk.at(path).sync();
    }
  }
}
