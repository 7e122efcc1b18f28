package dev.balsa.lab;

import dev.balsa.lab.check.FileFormatChecks;
import dev.balsa.lab.check.NodeFiles;
import dev.balsa.lab.check.Outcome;
import dev.balsa.lab.nodefiles.Layout;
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
final class MirrorReader implements AutoCloseable {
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
  MirrorReader(Layout layout) {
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
    Outcome outcome;
    try {
      outcome = new FileFormatChecks.Parse(List.of(NodeFiles.read(layout, node))).evaluate();
    } catch (IOException unreadable) {
      outcome = Outcome.fail("readable files at node " + node, unreadable);
    }
    files.addAndGet(3);
    if (!outcome.passed()) {
      synchronized (faults) {
        if (faults.size() < FAULTS_MAX) {
          faults.add(outcome.text());
        }
      }
    }
  }

  /** Returns the number of files read so far. */
  long files() {
    return files.get();
  }

  /** Returns the first few read or parse errors. */
  List<String> faults() {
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
