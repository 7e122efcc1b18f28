package dev.balsa.simulator;

import dev.balsa.simulator.marks.MarkCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The totals of many runs, so far. Safe for use by many threads. */
public final class Report {
  /** Failures that are stored; the others are only counted. */
  static final int FAILURES_MAX = 1_000;

  private static final double NANOS_PER_HOUR = 3.6e12;

  private final List<FailedSeed> failures = new ArrayList<>();
  private final MarkCounts marks = new MarkCounts();
  private long seeds;
  private long failed;
  private long events;
  private long operations;
  private double simulatedNanos;

  Report() {}

  /** Adds a run. */
  synchronized void add(Outcome outcome) {
    seeds++;
    events += outcome.events();
    operations += outcome.operations();
    simulatedNanos += outcome.simulatedNanos();
    marks.addAll(outcome.marks());
    if (outcome.broken() != null) {
      failed++;
      if (failures.size() < FAILURES_MAX) {
        failures.add(FailedSeed.of(outcome.seed(), outcome.broken()));
      }
    }
  }

  public synchronized long seeds() {
    return seeds;
  }

  /** The number of runs that broke an invariant. */
  public synchronized long failed() {
    return failed;
  }

  /** The failures, in the order in which they were found; at most 1,000. */
  public synchronized List<FailedSeed> failures() {
    return List.copyOf(failures);
  }

  /** How often rare events happened. */
  MarkCounts marks() {
    return marks;
  }

  /** The number of events. */
  public synchronized long events() {
    return events;
  }

  /** The number of client operations that were answered and checked. */
  public synchronized long operations() {
    return operations;
  }

  /** The simulated time of all clusters together. */
  public synchronized double clusterHours() {
    return simulatedNanos / NANOS_PER_HOUR;
  }

  /**
   * One line of figures.
   *
   * @param seconds how long it took
   */
  public synchronized String line(double seconds) {
    return String.format(
        Locale.ROOT,
        "%,d %s, %,d failed; %.1f cluster-hours, %,d operations checked, %,d events;"
            + " %.1f s, %,.0f events/s, %,.0f x real time",
        seeds,
        seeds == 1 ? "seed" : "seeds",
        failed,
        clusterHours(),
        operations,
        events,
        seconds,
        events / seconds,
        clusterHours() * 3600 / seconds);
  }
}
