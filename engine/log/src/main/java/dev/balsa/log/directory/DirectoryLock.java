package dev.balsa.log.directory;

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
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Locks a data directory against other processes, and names the process that has the lock. */
final class DirectoryLock implements AutoCloseable {
  /*
   * The operating system releases the lock when the process ends, in whatever way. It also
   * releases the lock when the same process closes any handle to the file. So a second attempt
   * within this process must fail before it opens the file; HELD is for that.
   */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private static final String NAME = "lock";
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
   * @throws DataDirectoryException if a process has the lock
   */
  static DirectoryLock acquire(Path directory) throws IOException {
    if (Files.exists(directory.resolve(DataDirectory.UNFINISHED))) {
      throw new DataDirectoryException(directory, new DataDirectoryException.Problem.Unfinished());
    }
    Path real = directory.toRealPath();
    if (!HELD.add(real)) {
      throw new DataDirectoryException(directory, us());
    }
    boolean acquired = false;
    try {
      DirectoryLock lock = acquire(directory, real);
      acquired = true;
      return lock;
    } finally {
      if (!acquired) {
        HELD.remove(real);
      }
    }
  }

  /**
   * Whether the locked file is still at its place. It is not if the directory was deleted, renamed
   * or replaced, or its file system unmounted. While this lock is held, no other file can have the
   * same key.
   */
  boolean isInPlace() {
    try {
      return Objects.equals(fileKey, fileKey(directory.resolve(NAME)));
    } catch (NoSuchFileException gone) {
      return false;
    } catch (IOException unclear) {
      // The log notices a failed disk by itself.
      return !Files.isRegularFile(directory);
    }
  }

  /** Device and inode number of a file; null if the file system has none. */
  private static @Nullable Object fileKey(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  /**
   * Checks whether a process has the lock of an existing directory. Writes nothing.
   *
   * @throws DataDirectoryException if a process has it
   */
  static void refuseIfHeld(Path directory) throws IOException {
    Path real = directory.toRealPath();
    if (HELD.contains(real)) {
      throw new DataDirectoryException(directory, us());
    }
    Path file = real.resolve(NAME);
    if (!Files.exists(file)) {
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

  /** Releases the lock. */
  @Override
  public void close() throws IOException {
    try {
      channel.close();
    } finally {
      HELD.remove(directory);
    }
  }

  private static DirectoryLock acquire(Path directory, Path real) throws IOException {
    if (Files.exists(directory.resolve(DataDirectory.UNFINISHED))) {
      throw new DataDirectoryException(directory, new DataDirectoryException.Problem.Unfinished());
    }
    Path file = real.resolve(NAME);
    if (!Files.exists(file)) {
      FileDisk.at(real).createEmpty(NAME);
    }
    FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
    boolean locked = false;
    try {
      FileLock lock = channel.tryLock();
      if (lock == null) {
        throw new DataDirectoryException(directory, holder(channel));
      }
      DataDirectoryException.Problem.Locked us = us();
      String text = "pid " + us.pid() + "\nstarted " + us.started() + "\n";
      channel.truncate(0);
      channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
      locked = true;
      return new DirectoryLock(real, channel, fileKey(file));
    } finally {
      if (!locked) {
        channel.close();
      }
    }
  }

  private static DataDirectoryException.Problem.Locked us() {
    ProcessHandle process = ProcessHandle.current();
    String started = process.info().startInstant().map(Object::toString).orElse("");
    return new DataDirectoryException.Problem.Locked(process.pid(), started);
  }

  /**
   * Reads the process that has the lock. It is unknown if that process has not written its id yet,
   * or if the file is old.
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
