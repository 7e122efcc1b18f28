package dev.balsa.bench.far;

import dev.balsa.log.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** A disk whose syncs take at least as long as the current conditions require. */
record SlowDisk(Disk disk, Environment environment) implements Disk {
  @Override
  public List<String> list() throws IOException {
    return disk.list();
  }

  @Override
  public Disk.File create(String name) throws IOException {
    return new SlowFile(disk.create(name), environment);
  }

  @Override
  public Disk.File open(String name) throws IOException {
    return new SlowFile(disk.open(name), environment);
  }

  @Override
  public Disk.File openForWriting(String name) throws IOException {
    return new SlowFile(disk.openForWriting(name), environment);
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
    long endNanos = syncEndNanos(environment);
    disk.sync();
    Environment.parkUntil(endNanos);
  }

  @Override
  public long freeBytes() throws IOException {
    return disk.freeBytes();
  }

  private static long syncEndNanos(Environment environment) {
    double random = ThreadLocalRandom.current().nextDouble();
    return System.nanoTime() + environment.conditions().syncNanos(random);
  }

  private record SlowFile(Disk.File file, Environment environment) implements Disk.File {
    @Override
    public long sizeBytes() throws IOException {
      return file.sizeBytes();
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
      return file.read(position, into);
    }

    @Override
    public void write(long position, ByteBuffer from) throws IOException {
      file.write(position, from);
    }

    @Override
    public void sync() throws IOException {
      long endNanos = syncEndNanos(environment);
      file.sync();
      Environment.parkUntil(endNanos);
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
