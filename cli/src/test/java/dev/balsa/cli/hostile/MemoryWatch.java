package dev.balsa.cli.hostile;

import dev.balsa.faults.ChildProcess;
import dev.balsa.faults.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Samples the resident memory of the members, and kills one that uses too much. Thread-safe. */
final class MemoryWatch implements AutoCloseable {
  private static final int INTERVAL_MILLIS = 100;

  private final AtomicLong peakBytes = new AtomicLong();
  private final Set<Long> killed = ConcurrentHashMap.newKeySet();
  private final Thread thread;

  MemoryWatch(LocalCluster cluster, long bytesMax) {
    thread =
        Thread.ofPlatform().daemon().name("memory watch").start(() -> watch(cluster, bytesMax));
  }

  /** Returns the largest sample, or 0 if the operating system provides none. */
  long peakBytes() {
    return peakBytes.get();
  }

  boolean hasKilled(long member) {
    return killed.contains(member);
  }

  private void watch(LocalCluster cluster, long bytesMax) {
    try {
      while (true) {
        for (long id : cluster.ids()) {
          cluster.lastProcess(id).ifPresent(process -> sample(id, process, bytesMax));
        }
        Thread.sleep(INTERVAL_MILLIS);
      }
    } catch (InterruptedException closed) {
      // The attack is over.
    }
  }

  private void sample(long id, ChildProcess process, long bytesMax) {
    try {
      for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
        if (line.startsWith("VmRSS:")) {
          long bytes = Long.parseLong(line.replaceAll("\\D", "")) << 10;
          peakBytes.accumulateAndGet(bytes, Math::max);
          if (bytes > bytesMax) {
            killed.add(id);
            process.kill();
          }
        }
      }
    } catch (IOException unknown) {
      // The process has exited, or this is not Linux.
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
