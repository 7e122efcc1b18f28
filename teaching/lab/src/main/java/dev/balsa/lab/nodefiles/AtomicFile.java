package dev.balsa.lab.nodefiles;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import org.jspecify.annotations.Nullable;

/**
 * A file that is replaced atomically, so readers see either the old or the new content. Detects
 * changes by other processes. Not thread-safe.
 */
public final class AtomicFile {
  /*
   * The new content is written to a temporary file in the same directory and then renamed, which is
   * atomic for readers and under kill -9. Nothing is synced, because the data is durable in the
   * store. A rename preserves the inode, size and modification time, so the temporary file's
   * attributes are the expected ones until the next replacement. An in-place edit changes the size
   * or time, and a replacement changes the inode.
   */

  /** The suffix of temporary files. One that is left behind after a kill is safe to delete. */
  static final String TEMP_SUFFIX = ".unfinished";

  /** The attributes that reveal a change to a file. */
  private record Stamp(@Nullable Object key, long bytes, FileTime changed) {
    static Stamp of(Path path) throws IOException {
      BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
      return new Stamp(attributes.fileKey(), attributes.size(), attributes.lastModifiedTime());
    }
  }

  private final Path path;
  private final Path temp;
  private @Nullable Stamp expected;

  AtomicFile(Path path) {
    this.path = path;
    this.temp = path.resolveSibling(path.getFileName() + TEMP_SUFFIX);
  }

  /** Replaces a file, so that an interrupted command never leaves a part of it. */
  public static void write(Path path, byte[] content) throws IOException {
    new AtomicFile(path).replace(ByteBuffer.wrap(content));
  }

  Path path() {
    return path;
  }

  /**
   * Deletes any temporary file left by a killed process, and accepts the current content as the
   * expected one.
   */
  void open() throws IOException {
    Files.deleteIfExists(temp);
    expected = Files.exists(path) ? Stamp.of(path) : null;
  }

  void replace(ByteBuffer content) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            temp,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      while (content.hasRemaining()) {
        channel.write(content);
      }
    }
    Stamp stamp = Stamp.of(temp);
    Files.move(temp, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    expected = stamp;
  }

  /**
   * Returns "deleted" or "changed" if another process modified the file since the last call or
   * replacement, and null otherwise.
   */
  @Nullable String tampered() throws IOException {
    Stamp known = expected;
    if (known == null) {
      return null;
    }
    Stamp present;
    try {
      present = Stamp.of(path);
    } catch (NoSuchFileException e) {
      expected = null;
      return "deleted";
    }
    if (present.equals(known)) {
      return null;
    }
    expected = present;
    return "changed";
  }
}
