package dev.balsa.bench.framework;

import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * The operations that completed during one interval.
 *
 * @param latencies in nanoseconds
 * @param seconds the length of the interval
 * @param cpuSeconds the CPU time of the measured processes, or NaN if one of them exited
 */
public record Measurement(Histogram latencies, double seconds, double cpuSeconds) {
  /** Discards what a recorder holds, waits, and returns what it recorded in the meantime. */
  public static Measurement take(Recorder nanos, Duration duration, List<ProcessHandle> processes)
      throws InterruptedException {
    double cpuBefore = ProcessUsage.cpuSeconds(processes);
    long start = System.nanoTime();
    nanos.reset();
    Thread.sleep(duration);
    Histogram latencies = nanos.getIntervalHistogram();
    double seconds = (System.nanoTime() - start) / 1e9;
    return new Measurement(latencies, seconds, ProcessUsage.cpuSeconds(processes) - cpuBefore);
  }

  /** Returns the number of operations. */
  public long count() {
    return latencies.getTotalCount();
  }

  /** Returns the operations per second. */
  public double perSecond() {
    return count() / seconds;
  }

  /** Returns the latency in microseconds at a percentile from 0 to 100; NaN without operations. */
  public double micros(double percentile) {
    return count() == 0 ? Double.NaN : latencies.getValueAtPercentile(percentile) / 1e3;
  }

  /** Returns the CPU time per operation in microseconds; NaN without operations. */
  public double cpuMicros() {
    return count() == 0 ? Double.NaN : cpuSeconds * 1e6 / count();
  }
}
