package dev.balsa.bench.etcd;

import dev.balsa.faults.run.Fault;
import java.util.Comparator;
import java.util.Locale;

/**
 * A metric on which the servers are compared.
 *
 * @param name the label of its row in the results, or empty if it has none
 * @param target the target ratio of Balsa's result to etcd's result, or {@link #NO_TARGET}
 */
record Metric(String name, String title, double target, boolean higherIsBetter) {
  static final double NO_TARGET = Double.NaN;

  static final Metric S1 = rate("S1", "puts/s, 256 B, 64 clients", 3.0);
  static final Metric S2 = rate("S2", "puts/s, 256 B, 256 clients", 2.5);
  static final Metric S3 = rate("S3", "puts/s, 1 KiB, 64 clients", 3.0);
  static final Metric S4 = cost("S4", "put, 1 client, p50 µs", 0.45);
  static final Metric S5 = cost("S5", "put, 64 clients, p99 µs", 0.33);
  static final Metric S6 = cost("S6", "CPU µs of a put, 64 clients", 0.35);
  static final Metric S7 = rate("S7", "linearizable reads/s, 64 clients", 3.0);
  static final Metric S8 = rate("S8", "serializable reads/s, 64 clients", 2.5);
  static final Metric S9 = rate("S9", "95 % reads, 5 % puts, calls/s", 3.5);
  static final Metric S10 = cost("S10", "CPU µs of a linearizable read", 0.3);
  static final Metric S11 = cost("S11", "leader killed: ms to the first put", 0.75);
  static final Metric S11B = cost("S11B", "leader killed: ms until all clients write", 0.55);
  static final Metric S12 = cost("S12", "restart of a full member: ms to a read", 0.5);
  static final Metric S13 = cost("S13", "peak memory while it is filled, MiB", 1.0);
  static final Metric S14 = rate("S14", "events/s, 100 watchers, 16 writers", 2.5);
  static final Metric S15 = cost("S15", "put to event, 1 writer, p99 µs", 0.4);

  /** Orders metrics by the number in their name, with unnamed metrics last. */
  static final Comparator<Metric> ORDER =
      Comparator.comparingInt(Metric::number)
          .thenComparing(Metric::name)
          .thenComparing(Metric::title);

  /** Returns a metric for which higher is better. */
  static Metric rate(String name, String title, double target) {
    return new Metric(name, title, target, true);
  }

  /** Returns a metric for which lower is better. */
  static Metric cost(String name, String title, double target) {
    return new Metric(name, title, target, false);
  }

  static Metric clusterStall(Fault fault) {
    return fault == Fault.KILL_LEADER ? S11 : cost("", fault + ": ms without any put", NO_TARGET);
  }

  static Metric clientStall(Fault fault) {
    return fault == Fault.KILL_LEADER
        ? S11B
        : cost("", fault + ": ms without a put of one client", NO_TARGET);
  }

  private int number() {
    return name.isEmpty() ? Integer.MAX_VALUE : Integer.parseInt(name.replaceAll("\\D", ""));
  }

  /** Returns a line of progress for one result. */
  String describe(double value) {
    return String.format(Locale.ROOT, "  %-4s %,10.0f  %s", name, value, title);
  }

  String verdict(double ratio) {
    if (Double.isNaN(target)) {
      return "";
    }
    return (higherIsBetter ? ratio >= target : ratio <= target) ? "reached" : "missed";
  }
}
