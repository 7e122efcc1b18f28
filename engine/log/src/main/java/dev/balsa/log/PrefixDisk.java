package dev.balsa.log;

import java.io.IOException;
import java.util.List;

/**
 * A view of a disk that contains either the files with a given name prefix or all other files.
 * Thread-safe if the underlying disk is.
 */
public final class PrefixDisk implements Disk {
  private final Disk disk;
  private final String prefix;
  private final String hidden;

  private PrefixDisk(Disk disk, String prefix, String hidden) {
    this.disk = disk;
    this.prefix = prefix;
    this.hidden = hidden;
  }

  /** Returns a view of the files whose names start with the prefix, with the prefix removed. */
  public static PrefixDisk of(Disk disk, String prefix) {
    return new PrefixDisk(disk, prefix, "");
  }

  /** Returns a view of the files whose names do not start with the prefix. */
  public static PrefixDisk without(Disk disk, String prefix) {
    return new PrefixDisk(disk, "", prefix);
  }

  @Override
  public List<String> list() throws IOException {
    return disk.list().stream()
        .filter(name -> hidden.isEmpty() ? name.startsWith(prefix) : !name.startsWith(hidden))
        .map(name -> name.substring(prefix.length()))
        .toList();
  }

  @Override
  public File create(String name) throws IOException {
    return disk.create(prefix + name);
  }

  @Override
  public File open(String name) throws IOException {
    return disk.open(prefix + name);
  }

  @Override
  public File openForWriting(String name) throws IOException {
    return disk.openForWriting(prefix + name);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    disk.rename(prefix + from, prefix + to);
  }

  @Override
  public void delete(String name) throws IOException {
    disk.delete(prefix + name);
  }

  @Override
  public void sync() throws IOException {
    disk.sync();
  }

  @Override
  public long freeBytes() throws IOException {
    return disk.freeBytes();
  }
}
