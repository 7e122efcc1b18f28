package dev.balsa.server.stepped;

import dev.balsa.log.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A disk in memory that never fails. Not thread-safe. */
final class HeapDisk implements Disk {
  private final Map<String, File> files = new TreeMap<>();

  @Override
  public List<String> list() {
    return List.copyOf(files.keySet());
  }

  @Override
  public File create(String name) throws IOException {
    if (files.putIfAbsent(name, new HeapFile()) != null) {
      throw new FileAlreadyExistsException(name);
    }
    return open(name);
  }

  @Override
  public File open(String name) throws IOException {
    File file = files.get(name);
    if (file == null) {
      throw new NoSuchFileException(name);
    }
    return file;
  }

  @Override
  public File openForWriting(String name) throws IOException {
    return open(name);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    files.put(to, open(from));
    files.remove(from);
  }

  @Override
  public void delete(String name) {
    files.remove(name);
  }

  @Override
  public void sync() {}

  private static final class HeapFile implements File {
    private byte[] content = new byte[0];
    private int size;

    @Override
    public long sizeBytes() {
      return size;
    }

    @Override
    public int read(long position, ByteBuffer into) {
      int length = Math.clamp(size - position, 0, into.remaining());
      if (length > 0) {
        into.put(content, (int) position, length);
      }
      return length;
    }

    @Override
    public void write(long position, ByteBuffer from) {
      size = Math.max(size, (int) position + from.remaining());
      if (size > content.length) {
        content = Arrays.copyOf(content, Math.max(size, 2 * content.length));
      }
      from.get(content, (int) position, from.remaining());
    }

    @Override
    public void sync() {}

    @Override
    public void close() {}
  }
}
