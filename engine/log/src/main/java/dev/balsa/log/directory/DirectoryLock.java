package dev.balsa.log.directory;

import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.disk.StrictFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Locks a data directory against other processes and records the lock holder. */
final class DirectoryLock implements AutoCloseable {
  /*
   * The operating system releases the lock when the process exits, but also when the process closes
   * any handle to the file. A second attempt in the same process must therefore fail before it
   * opens the file, so each attempt first claims the file. A claim is a system property,
   * dev.balsa.lock.*, because every copy of Balsa in the process must see it, whatever its class
   * loader or version.
   *
   * The holder locks two bytes. The first excludes other holders. The second shows that it is
   * running, and can be tested only by locking it briefly, so a new holder waits for that one. Both
   * lie beyond the content, because Windows does not let other processes read a locked range.
   */
  private static final String CLAIM_PREFIX = "dev.balsa.lock.";

  static final String NAME = "lock";
  private static final Pattern HOLDER = Pattern.compile("pid (\\d{1,18})\nstarted (\\S{0,40})\n");
  private static final int HOLDER_BYTES_MAX = 200;
  private static final long EXCLUSION_POSITION = HOLDER_BYTES_MAX;
  private static final long PRESENCE_POSITION = EXCLUSION_POSITION + 1;

  private final Path directory;
  private final List<String> claims = new ArrayList<>();
  private @Nullable FileChannel channel;
  private @Nullable Object fileKey;

  private DirectoryLock(Path directory) throws IOException {
    this.directory = directory.toRealPath();
  }

  /**
   * Locks an existing directory.
   *
   * @throws DataDirectoryException if the directory is already locked, or contains an incomplete
   *     restore or import
   */
  static DirectoryLock acquire(Path directory) throws IOException {
    return acquire(directory, "");
  }

  /** Like {@link #acquire(Path)}, for a caller that completes or discards a subdirectory. */
  static DirectoryLock acquire(Path directory, String own) throws IOException {
    DirectoryLock lock = new DirectoryLock(directory);
    boolean acquired = false;
    try {
      FileChannel channel = lock.lock(directory);
      requireFinished(directory, own);
      DataDirectoryException.Problem.Locked us = currentProcess();
      String text = "pid " + us.pid() + "\nstarted " + us.started() + "\n";
      // Truncating first would free a block that a full disk may not give back.
      channel.truncate(channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0));
      channel.lock(PRESENCE_POSITION, 1, /* shared= */ false);
      acquired = true;
      return lock;
    } finally {
      if (!acquired) {
        lock.close();
      }
    }
  }

  /**
   * Returns whether the lock file is still at its path, which is false if the directory was
   * deleted, renamed, replaced, or unmounted. No other file can have the same key while the lock is
   * held.
   */
  boolean isInPlace() {
    try {
      return StrictFiles.isDirectory(directory)
          && Objects.equals(fileKey, fileKey(directory.resolve(NAME)));
    } catch (NoSuchFileException e) {
      return false;
    } catch (IOException unclear) {
      // The log detects disk failures separately.
      return true;
    }
  }

  /** Returns the device and inode number of a file, or null if the file system has none. */
  private static @Nullable Object fileKey(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  /**
   * Checks that an existing directory is not locked, without writing to it.
   *
   * @throws DataDirectoryException if the directory is locked
   */
  static void rejectIfHeld(Path directory) throws IOException {
    DataDirectoryException.Problem.Locked holder = holder(directory);
    if (holder != null) {
      throw new DataDirectoryException(directory, holder);
    }
  }

  /** Returns the process that has locked a directory, if any, without keeping another from it. */
  static DataDirectoryException.Problem.@Nullable Locked holder(Path directory) throws IOException {
    // Adding a claim needs this monitor, so no lock is acquired here while the file is open.
    synchronized (System.getProperties()) {
      try {
        Path file = directory.toRealPath().resolve(NAME);
        if (System.getProperty(claimName(file, file)) != null
            || System.getProperty(claimName(file, fileKey(file))) != null) {
          return currentProcess();
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
          boolean isFree = channel.tryLock(PRESENCE_POSITION, 1, /* shared= */ true) != null;
          return isFree ? null : holder(channel);
        }
      } catch (NoSuchFileException neverLocked) {
        return null;
      }
    }
  }

  @Override
  public synchronized void close() throws IOException {
    try {
      if (channel != null) {
        channel.close();
      }
    } finally {
      claims.forEach(System::clearProperty);
      claims.clear();
    }
  }

  static void requireFinished(Path directory, String own) throws IOException {
    for (String name : List.of(DataDirectory.UNFINISHED, DirectoryConversion.OLD)) {
      if (!name.equals(own) && StrictFiles.exists(directory.resolve(name))) {
        throw new DataDirectoryException(
            directory, new DataDirectoryException.Problem.Unfinished());
      }
    }
  }

  /**
   * Locks the file, and creates it if necessary.
   *
   * @param given the directory as the user named it, for the error message
   */
  private FileChannel lock(Path given) throws IOException {
    Path file = directory.resolve(NAME);
    // Creating the file opens it, so its path is claimed first.
    claim(file, given);
    if (!StrictFiles.exists(file)) {
      FileDisk.at(directory).createEmpty(NAME);
    }
    fileKey = fileKey(file);
    if (fileKey != null) {
      // A bind mount or a hard link gives the file another real path.
      claim(fileKey, given);
    }
    channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
    if (channel.tryLock(EXCLUSION_POSITION, 1, /* shared= */ false) == null) {
      throw new DataDirectoryException(given, holder(channel));
    }
    return channel;
  }

  private void claim(Object file, Path given) throws DataDirectoryException {
    String claim = claimName(directory, file);
    if (System.getProperties().putIfAbsent(claim, "held") != null) {
      throw new DataDirectoryException(given, currentProcess());
    }
    claims.add(claim);
  }

  private static String claimName(Path inFileSystem, @Nullable Object file) {
    return CLAIM_PREFIX + System.identityHashCode(inFileSystem.getFileSystem()) + "." + file;
  }

  private static DataDirectoryException.Problem.Locked currentProcess() {
    ProcessHandle process = ProcessHandle.current();
    String started = process.info().startInstant().map(Object::toString).orElse("");
    return new DataDirectoryException.Problem.Locked(process.pid(), started);
  }

  /**
   * Reads the lock holder, which is unknown if the holder has not written its PID yet or the file
   * is outdated.
   */
  private static DataDirectoryException.Problem.Locked holder(FileChannel channel)
      throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(HOLDER_BYTES_MAX);
    channel.read(bytes, 0);
    String text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
    Matcher matcher = HOLDER.matcher(text);
    return matcher.matches()
        ? new DataDirectoryException.Problem.Locked(
            Long.parseLong(matcher.group(1)), matcher.group(2))
        : new DataDirectoryException.Problem.Locked(0, "");
  }
}
