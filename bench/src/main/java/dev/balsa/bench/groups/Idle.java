package dev.balsa.bench.groups;

import dev.balsa.bench.framework.ProcessUsage;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * The resources that an idle process uses.
 *
 * @param threads Balsa's threads
 * @param heapMiB the used heap after a garbage collection
 * @param cpuPercent CPU time as a percentage of one core
 * @param framesPerSecond frames sent to other members
 */
record Idle(int threads, double heapMiB, double cpuPercent, double framesPerSecond) {
  static final Idle ZERO = new Idle(0, 0, 0, 0);

  /** Measures this process, which runs the given members. */
  static Idle measure(int seconds, List<GroupsMember> members) throws InterruptedException {
    List<ProcessHandle> self = List.of(ProcessHandle.current());
    System.gc();
    double cpuBefore = ProcessUsage.cpuSeconds(self);
    long framesBefore = members.stream().mapToLong(GroupsMember::frames).sum();
    long start = System.nanoTime();
    Thread.sleep(Duration.ofSeconds(seconds));
    double elapsed = (System.nanoTime() - start) / 1e9;
    double cpu = ProcessUsage.cpuSeconds(self) - cpuBefore;
    long frames = members.stream().mapToLong(GroupsMember::frames).sum() - framesBefore;
    System.gc();
    double heapBytes = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    long threads =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getName().startsWith("balsa-"))
            .count();
    return new Idle((int) threads, heapBytes / (1 << 20), 100 * cpu / elapsed, frames / elapsed);
  }

  Idle plus(Idle other) {
    return new Idle(
        threads + other.threads,
        heapMiB + other.heapMiB,
        cpuPercent + other.cpuPercent,
        framesPerSecond + other.framesPerSecond);
  }

  /** Returns a line for {@link #parse}. */
  String format() {
    return threads + " " + heapMiB + " " + cpuPercent + " " + framesPerSecond;
  }

  static Idle parse(String line) {
    double[] values = Arrays.stream(line.split(" ", 4)).mapToDouble(Double::parseDouble).toArray();
    return new Idle((int) values[0], values[1], values[2], values[3]);
  }
}
