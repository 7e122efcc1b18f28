package dev.balsa.log.statefiles;

import dev.balsa.log.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads immutable files, and keeps the most recently used ones open. Thread-safe. */
final class OpenFiles {
  /*
   * A file can be closed during a read: to make room for another, or because the JDK closes a
   * channel for all threads when one of them is interrupted. The read then opens it again.
   */
  private final Disk disk;
  private final int filesMax;
  private final LinkedHashMap<String, Disk.File> open = new LinkedHashMap<>(16, 0.75f, true);
  private long invalidations;
  private boolean closed;

  OpenFiles(Disk disk, int filesMax) {
    this.disk = disk;
    this.filesMax = filesMax;
  }

  /** Like {@link Disk.File#read}, but preserves and otherwise ignores the interrupt status. */
  void read(String fileName, long position, ByteBuffer into) throws IOException {
    int start = into.position();
    boolean interrupted = false;
    try {
      do {
        interrupted |= Thread.interrupted();
      } while (!tryRead(fileName, position, into.position(start)));
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private boolean tryRead(String fileName, long position, ByteBuffer into) throws IOException {
    Disk.File file;
    long invalidationsBefore;
    synchronized (this) {
      file = open.get(fileName);
      invalidationsBefore = invalidations;
    }
    if (file == null) {
      readAndKeep(fileName, position, into, invalidationsBefore);
      return !Thread.currentThread().isInterrupted();
    }
    try {
      file.read(position, into);
      return true;
    } catch (IOException e) {
      boolean wasOpen;
      synchronized (this) {
        wasOpen = open.remove(fileName, file);
      }
      close(file);
      if (wasOpen && !(e instanceof ClosedChannelException)) {
        throw e;
      }
      return false;
    }
  }

  private void readAndKeep(
      String fileName, long position, ByteBuffer into, long invalidationsBefore)
      throws IOException {
    Disk.File surplus = disk.open(fileName);
    try {
      surplus.read(position, into);
      surplus = keep(fileName, surplus, invalidationsBefore);
    } catch (ClosedChannelException e) {
      if (!Thread.currentThread().isInterrupted()) {
        throw e;
      }
    } finally {
      close(surplus);
    }
  }

  /** Keeps a file open unless it may be outdated, and returns the file to close, if any. */
  private synchronized Disk.@Nullable File keep(
      String fileName, Disk.File file, long invalidationsBefore) {
    if (closed || invalidations != invalidationsBefore || open.containsKey(fileName)) {
      return file;
    }
    open.put(fileName, file);
    return open.size() > filesMax ? open.pollFirstEntry().getValue() : null;
  }

  /** Closes a file that has been deleted or replaced. */
  void invalidate(String fileName) {
    Disk.File file;
    synchronized (this) {
      invalidations++;
      file = open.remove(fileName);
    }
    close(file);
  }

  /** Closes all files. A later read opens its file only for its own duration. */
  void close() {
    List<Disk.File> files;
    synchronized (this) {
      closed = true;
      files = new ArrayList<>(open.values());
      open.clear();
    }
    files.forEach(OpenFiles::close);
  }

  private static void close(Disk.@Nullable File file) {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException harmless) {
      // Nothing was written.
    }
  }
}
