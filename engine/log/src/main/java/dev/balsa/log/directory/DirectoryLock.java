package dev.balsa.log.directory;

import dev.balsa.log.disk.FileChecks;
import dev.balsa.log.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Locks a data directory against other processes and records the lock holder. */
final class DirectoryLock implements AutoCloseable {
  /*
   * The operating system releases the lock when the process exits, but also when the process closes
   * any handle to the file. A second attempt in the same process must therefore fail before it
   * opens the file, which HELD ensures.
   */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  static final String NAME = "lock";
  private static final Pattern HOLDER = Pattern.compile("pid (\\d{1,18})\nstarted (\\S{0,40})\n");
  private static final int HOLDER_BYTES_MAX = 200;

  private final Path directory;
  private final FileChannel channel;
  private final @Nullable Object fileKey;

  private DirectoryLock(Path directory, FileChannel channel, @Nullable Object fileKey) {
    this.directory = directory;
    this.channel = channel;
    this.fileKey = fileKey;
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
    Path real = directory.toRealPath();
    if (!HELD.add(real)) {
      throw new DataDirectoryException(directory, currentProcess());
    }
    boolean acquired = false;
    try {
      DirectoryLock lock = lock(directory, real, own);
      acquired = true;
      return lock;
    } finally {
      if (!acquired) {
        HELD.remove(real);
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
      return FileChecks.isDirectory(directory)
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
    Path real = directory.toRealPath();
    if (HELD.contains(real)) {
      throw new DataDirectoryException(directory, currentProcess());
    }
    Path file = real.resolve(NAME);
    if (!FileChecks.exists(file)) {
      return;
    }
    try (FileChannel channel =
            FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock()) {
      if (lock == null) {
        throw new DataDirectoryException(directory, holder(channel));
      }
    }
  }

  @Override
  public void close() throws IOException {
    try {
      channel.close();
    } finally {
      HELD.remove(directory);
    }
  }

  static void requireFinished(Path directory, String own) throws IOException {
    for (String name : List.of(DataDirectory.UNFINISHED, DirectoryConversion.OLD)) {
      if (!name.equals(own) && FileChecks.exists(directory.resolve(name))) {
        throw new DataDirectoryException(
            directory, new DataDirectoryException.Problem.Unfinished());
      }
    }
  }

  private static DirectoryLock lock(Path directory, Path real, String own) throws IOException {
    Path file = real.resolve(NAME);
    if (!FileChecks.exists(file)) {
      FileDisk.at(real).createEmpty(NAME);
    }
    FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
    boolean locked = false;
    try {
      FileLock lock = channel.tryLock();
      if (lock == null) {
        throw new DataDirectoryException(directory, holder(channel));
      }
      requireFinished(directory, own);
      DataDirectoryException.Problem.Locked us = currentProcess();
      String text = "pid " + us.pid() + "\nstarted " + us.started() + "\n";
      // Truncating first would free a block that a full disk may not give back.
      channel.truncate(channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0));
      locked = true;
      return new DirectoryLock(real, channel, fileKey(file));
    } finally {
      if (!locked) {
        channel.close();
      }
    }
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
