package dev.balsa.bench.library;

/**
 * What a {@link Contestant} measured in one turn.
 *
 * @param cpuSeconds the CPU time of the process, including that of the compilers
 * @param compilerSeconds the CPU time of the JIT compilers
 * @param snapshots the snapshots that the members started, divided by the number of members
 */
record Turn(
    long writes,
    double seconds,
    double p50Micros,
    double p99Micros,
    double cpuSeconds,
    double compilerSeconds,
    double snapshots) {
  static final int COMPILER_PERCENT_MAX = 10;

  /** Returns whether the compilers used so little of the CPU time that the turn counts. */
  boolean isWarm() {
    return 100 * compilerSeconds <= COMPILER_PERCENT_MAX * cpuSeconds;
  }
}
