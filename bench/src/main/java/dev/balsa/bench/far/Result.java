package dev.balsa.bench.far;

/**
 * One figure of one system.
 *
 * @param value in the figure's unit; NaN if no request succeeded
 * @param limit the best value that the network and the disk allow
 * @param reference what a tail latency is compared with, the slow sync or the median; otherwise NaN
 * @param problem why the figure cannot meet its target, whatever its value; usually empty
 */
record Result(
    Figure figure,
    double value,
    double limit,
    double reference,
    Traffic traffic,
    String note,
    String problem) {

  /**
   * The requests of a measurement, and what they cost.
   *
   * @param wireBytes all bytes between the members
   * @param usefulBytes the values that were written, counted once for each member that needs them
   */
  record Traffic(long succeeded, long failed, long wireBytes, long usefulBytes) {}
}
