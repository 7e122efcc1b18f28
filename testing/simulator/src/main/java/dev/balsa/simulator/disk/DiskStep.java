package dev.balsa.simulator.disk;

import org.jspecify.annotations.Nullable;

/** One thing a process asked of a {@link SimDisk}. */
public sealed interface DiskStep {
  /** A write. */
  final class Write implements DiskStep {
    public final Inode file;
    public final int position;
    public final byte[] bytes;

    /** The bytes before it. */
    final byte[] before;

    /** How long the file was. */
    final int sizeBefore;

    Write(Inode file, int position, byte[] bytes, byte[] before, int sizeBefore) {
      this.file = file;
      this.position = position;
      this.bytes = bytes;
      this.before = before;
      this.sizeBefore = sizeBefore;
    }
  }

  /** A sync of a file that succeeds. */
  record Sync(Inode file) implements DiskStep {}

  /** A sync of a file that fails. */
  record FailedSync(Inode file) implements DiskStep {}

  /**
   * A name that means another file now.
   *
   * @param before the file before, or null if there was none
   * @param after the file now, or null if there is none
   */
  record Bind(String name, @Nullable Inode before, @Nullable Inode after) implements DiskStep {}

  /** A file that has another name now. */
  record Rename(String from, String to, Inode file, @Nullable Inode replaced) implements DiskStep {}

  /** A sync of the directory. */
  record SyncNames() implements DiskStep {}
}
