package dev.balsa.log.disk;

import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A {@link Disk} backed by a file system directory. Thread-safe.
 *
 * <p>A thread must not be interrupted during file I/O, because that closes the underlying channel.
 *
 * <p>Java does not expose {@code errno}, so a failed write counts as a full disk if the English
 * text of the error says so, or if at most 1 MiB is free. Only the text reveals a quota or a limit
 * on file sizes, so the launcher sets {@code LANGUAGE=en} for a member. Running out of file
 * descriptors counts as a full disk, once the {@code DescriptorReserve} of eight is used up.
 */
public final class FileDisk implements Disk {
  /** A file system can reject a write while it still reports a few free blocks. */
  private static final long FULL_FREE_BYTES_MAX = 1 << 20;

  private final Set<FileChannel> channels = ConcurrentHashMap.newKeySet();
  private final DescriptorReserve spare;
  private final Path directory;
  private final boolean posix;
  private final FileAttribute<?>[] ownerOnly;

  private FileDisk(Path directory, int spareCount) {
    this.spare =
        new DescriptorReserve(
            spareCount, () -> FileChannel.open(Path.of("/dev/null"), StandardOpenOption.READ));
    this.directory = directory;
    this.posix = directory.getFileSystem().supportedFileAttributeViews().contains("posix");
    this.ownerOnly =
        posix
            ? new FileAttribute<?>[] {
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
            }
            : new FileAttribute<?>[0];
  }

  /** Returns a disk for an existing directory. */
  public static FileDisk at(Path directory) {
    return new FileDisk(directory, 0);
  }

  /**
   * Like {@link #at}, but reserves file descriptors until {@link #closeAll}, so that connections
   * cannot take those that a log needs.
   */
  public static FileDisk withReserve(Path directory) {
    return new FileDisk(directory, DescriptorReserve.COUNT);
  }

  /**
   * Closes the reserve and every file that is still open. An I/O error ends its operation at any
   * point, so a file may be open although nothing refers to it.
   */
  public void closeAll() throws IOException {
    IOException failure = null;
    for (FileChannel channel : channels) {
      try {
        channel.close();
      } catch (IOException e) {
        failure = e;
      }
    }
    spare.close();
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  @SuppressWarnings("StreamResourceLeak") // Closed by try-with-resources.
  public List<String> list() throws IOException {
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> files = spare.open(() -> Files.newDirectoryStream(directory))) {
      for (Path file : files) {
        names.add(String.valueOf(file.getFileName()));
      }
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    Collections.sort(names);
    return names;
  }

  @Override
  public Disk.File create(String name) throws IOException {
    Set<OpenOption> options =
        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try {
      return new OpenFile(
          path(name), spare.create(() -> FileChannel.open(path(name), options, ownerOnly)));
    } catch (IOException e) {
      throw translate(path(name), e);
    }
  }

  @Override
  public Disk.File open(String name) throws IOException {
    return new OpenFile(
        path(name), spare.open(() -> FileChannel.open(path(name), StandardOpenOption.READ)));
  }

  @Override
  public Disk.File openForWriting(String name) throws IOException {
    return new OpenFile(
        path(name),
        spare.open(
            () -> FileChannel.open(path(name), StandardOpenOption.READ, StandardOpenOption.WRITE)));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(
        path(from), path(to), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  @Override
  public void delete(String name) throws IOException {
    Files.delete(path(name));
  }

  @Override
  public void sync() throws IOException {
    // Java cannot open a directory on Windows, which is supported only for development.
    if (posix) {
      try (FileChannel channel =
          spare.open(() -> FileChannel.open(directory, StandardOpenOption.READ))) {
        channel.force(true);
      }
    }
  }

  @Override
  public long freeBytes() {
    // Files.getFileStore fails in a chroot, where the mount table lacks the file system.
    java.io.File volume = directory.toFile();
    long usableBytes = volume.getUsableSpace();
    // Some file systems, such as ramfs, report no size at all.
    return usableBytes == 0 && volume.getTotalSpace() == 0 ? Long.MAX_VALUE : usableBytes;
  }

  /** Creates an empty file unless it exists. */
  public void createEmpty(String name) throws IOException {
    try {
      create(name).close();
    } catch (FileAlreadyExistsException e) {
      // Another process created it first.
    }
  }

  @Override
  public String toString() {
    return directory.toString();
  }

  private Path path(String name) {
    return directory.resolve(name);
  }

  /**
   * Detects a full disk, although Java does not expose errno. The message may be in any language,
   * so the free space counts too, unless the exception's class names another cause. Never use this
   * for a failed sync, which may have lost data.
   */
  private IOException translate(Path path, IOException e) {
    boolean isGeneric =
        e.getClass() == IOException.class || e.getClass() == FileSystemException.class;
    String text = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
    boolean full =
        text.contains("no space left")
            || text.contains("quota exceeded")
            || text.contains("file too large")
            || text.contains("not enough space")
            || (isGeneric && freeBytes() <= FULL_FREE_BYTES_MAX);
    return full ? new DiskFullException(path + ": " + e.getMessage(), e) : e;
  }

  private final class OpenFile implements Disk.File {
    private final Path path;
    private final FileChannel channel;

    OpenFile(Path path, FileChannel channel) {
      this.path = path;
      this.channel = channel;
      channels.add(channel);
    }

    @Override
    public long sizeBytes() throws IOException {
      return channel.size();
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
      int total = 0;
      while (into.hasRemaining()) {
        int read = channel.read(into, position + total);
        if (read < 0) {
          break;
        }
        total += read;
      }
      return total;
    }

    @Override
    public void write(long position, ByteBuffer from) throws IOException {
      long at = position;
      try {
        while (from.hasRemaining()) {
          at += channel.write(from, at);
        }
      } catch (IOException e) {
        throw translate(path, e);
      }
    }

    @Override
    public void sync() throws IOException {
      channel.force(false);
    }

    @Override
    public void close() throws IOException {
      channels.remove(channel);
      channel.close();
    }
  }
}
