package dev.balsa.node;

import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.statefiles.ListedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A disk whose operations fail or hang on demand. */
public final class FaultyDisk implements Disk {
  private final Disk disk;
  public volatile @Nullable String syncError;
  public volatile boolean readsFail;
  public volatile @Nullable CountDownLatch syncHeld;
  public volatile long freeBytes = Long.MAX_VALUE;

  /** If true, creating or extending a file fails for lack of space. */
  public volatile boolean full;

  /** If true, only the creation of state files fails for lack of space. */
  public volatile boolean fullForStateFiles;

  /** Whether every read of a state file fails. */
  public volatile boolean stateFilesUnreadable;

  /** The number of file syncs started. */
  public final AtomicInteger syncs = new AtomicInteger();

  public FaultyDisk(Disk disk) {
    this.disk = disk;
  }

  @Override
  public List<String> list() throws IOException {
    return disk.list();
  }

  @Override
  public Disk.File create(String name) throws IOException {
    checkRoom(full || (fullForStateFiles && ListedFile.isStateFile(name)));
    return new FaultyFile(name, disk.create(name));
  }

  @Override
  public Disk.File open(String name) throws IOException {
    return new FaultyFile(name, disk.open(name));
  }

  @Override
  public Disk.File openForWriting(String name) throws IOException {
    return new FaultyFile(name, disk.openForWriting(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    disk.rename(from, to);
  }

  @Override
  public void delete(String name) throws IOException {
    disk.delete(name);
  }

  @Override
  public void sync() throws IOException {
    disk.sync();
  }

  private static void checkRoom(boolean none) throws DiskFullException {
    if (none) {
      throw new DiskFullException("No space left on device");
    }
  }

  @Override
  public long freeBytes() {
    return freeBytes;
  }

  private final class FaultyFile implements Disk.File {
    private final Disk.File file;

    private final String name;

    FaultyFile(String name, Disk.File file) {
      this.name = name;
      this.file = file;
    }

    @Override
    public long sizeBytes() throws IOException {
      return file.sizeBytes();
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
      if (readsFail || (stateFilesUnreadable && ListedFile.isStateFile(name))) {
        throw new IOException("Input/output error");
      }
      return file.read(position, into);
    }

    @Override
    public void write(long position, ByteBuffer from) throws IOException {
      checkRoom(full && position + from.remaining() > file.sizeBytes());
      file.write(position, from);
    }

    @Override
    public void sync() throws IOException {
      syncs.incrementAndGet();
      CountDownLatch held = syncHeld;
      if (held != null) {
        try {
          held.await();
        } catch (InterruptedException e) {
          throw new IOException(e);
        }
      }
      String error = syncError;
      if (error != null) {
        throw new IOException(error);
      }
      file.sync();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
