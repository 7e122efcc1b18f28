package dev.balsa.lab.script;

import dev.balsa.lab.check.FileFormats;
import dev.balsa.lab.check.NodeFiles;
import dev.balsa.lab.mirror.Layout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Continuously reads and parses the mirrors of all nodes on a dedicated thread, to detect partially
 * written files.
 */
public final class MirrorReader implements AutoCloseable {
  private static final long SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** The ratio of sleep time to work time, which leaves most of the CPU to the nodes. */
  private static final int SLEEP_FACTOR = 4;

  private static final int FAULTS_MAX = 10;

  private final Layout layout;
  private final Thread thread;
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final AtomicLong files = new AtomicLong();
  private final List<String> faults = new ArrayList<>();

  /** Starts reading. */
  public MirrorReader(Layout layout) {
    this.layout = layout;
    this.thread = Thread.ofPlatform().name("mirror reader").daemon().start(this::run);
  }

  private void run() {
    while (!stopping.get()) {
      for (long node : layout.nodes()) {
        long begun = System.nanoTime();
        read(node);
        LockSupport.parkNanos(SLEEP_NANOS + SLEEP_FACTOR * (System.nanoTime() - begun));
      }
    }
  }

  private void read(long node) {
    String fault;
    try {
      fault = FileFormats.Parse.fault(NodeFiles.read(layout, node));
    } catch (IOException unreadable) {
      fault = unreadable.toString();
    }
    files.addAndGet(3);
    if (fault != null) {
      synchronized (faults) {
        if (faults.size() < FAULTS_MAX) {
          faults.add("node " + node + ": " + fault);
        }
      }
    }
  }

  /** Returns the number of files read so far. */
  public long files() {
    return files.get();
  }

  /** Returns the first few read or parse errors. */
  public List<String> faults() {
    synchronized (faults) {
      return List.copyOf(faults);
    }
  }

  @Override
  public void close() {
    stopping.set(true);
    try {
      thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
