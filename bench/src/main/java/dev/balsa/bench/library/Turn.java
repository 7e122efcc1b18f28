package dev.balsa.bench.library;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/**
 * What a {@link Contestant} measured in one turn.
 *
 * @param latencies the result of {@link #encode} for the latencies in nanoseconds
 * @param cpuSeconds the CPU time of the process, including that of the compilers
 * @param compilerSeconds the CPU time of the JIT compilers
 * @param snapshots the snapshots that the members started, divided by the number of members
 */
record Turn(
    long writes,
    double seconds,
    String latencies,
    double cpuSeconds,
    double compilerSeconds,
    double snapshots) {
  static final int COMPILER_PERCENT_MAX = 10;

  static String encode(Histogram histogram) {
    ByteBuffer buffer = ByteBuffer.allocate(histogram.getNeededByteBufferCapacity());
    int length = histogram.encodeIntoCompressedByteBuffer(buffer);
    return Base64.getEncoder().encodeToString(Arrays.copyOf(buffer.array(), length));
  }

  /** Returns a percentile of the latencies of all writes in the turns; NaN without writes. */
  static double micros(List<Turn> turns, double percentile) {
    Histogram all = new Histogram(3);
    for (Turn turn : turns) {
      try {
        ByteBuffer buffer = ByteBuffer.wrap(Base64.getDecoder().decode(turn.latencies));
        all.add(Histogram.decodeFromCompressedByteBuffer(buffer, 0));
      } catch (DataFormatException e) {
        throw new IllegalStateException("a turn has a malformed histogram", e);
      }
    }
    return all.getTotalCount() == 0 ? Double.NaN : all.getValueAtPercentile(percentile) / 1e3;
  }

  /** Returns whether the compilers used so little of the CPU time that the turn counts. */
  boolean isWarm() {
    return 100 * compilerSeconds <= COMPILER_PERCENT_MAX * cpuSeconds;
  }
}
