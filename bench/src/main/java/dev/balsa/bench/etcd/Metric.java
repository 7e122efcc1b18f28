package dev.balsa.bench.etcd;

import dev.balsa.faults.run.Fault;
import java.util.Comparator;

/**
 * A metric on which the servers are compared.
 *
 * @param name the label of its row in the results, or empty if it has none
 * @param target the target ratio of Balsa's result to etcd's result, or NaN if there is none
 */
record Metric(String name, String title, double target) {
  static final Metric S1 = new Metric("S1", "puts/s, 256 B, 64 clients", 3.0);
  static final Metric S2 = new Metric("S2", "puts/s, 256 B, 256 clients", 2.5);
  static final Metric S3 = new Metric("S3", "puts/s, 1 KiB, 64 clients", 3.0);
  static final Metric S4 = new Metric("S4", "put, 1 client, p50 µs", 0.45);
  static final Metric S5 = new Metric("S5", "put, 64 clients, p99 µs", 0.33);
  static final Metric S6 = new Metric("S6", "CPU µs of a put, 64 clients", 0.35);
  static final Metric S7 = new Metric("S7", "linearizable reads/s, 64 clients", 3.0);
  static final Metric S8 = new Metric("S8", "serializable reads/s, 64 clients", 2.5);
  static final Metric S9 = new Metric("S9", "95 % reads, 5 % puts, calls/s", 3.5);
  static final Metric S10 = new Metric("S10", "CPU µs of a linearizable read", 0.3);
  static final Metric S11 = new Metric("S11", "leader killed: ms to the first put", 0.75);
  static final Metric S11B = new Metric("S11B", "leader killed: ms until all clients write", 0.55);
  static final Metric S12 = new Metric("S12", "restart of a full member: ms to a read", 0.5);
  static final Metric S13 = new Metric("S13", "peak memory while it is filled, MiB", 1.0);
  static final Metric S14 = new Metric("S14", "events/s, 100 watchers, 16 writers", 2.5);
  static final Metric S15 = new Metric("S15", "put to event, 1 writer, p99 µs", 0.4);

  /** Orders metrics by the number in their name, with unnamed metrics last. */
  static final Comparator<Metric> ORDER =
      Comparator.comparingInt(Metric::number)
          .thenComparing(Metric::name)
          .thenComparing(Metric::title);

  static Metric clusterStall(Fault fault) {
    return fault == Fault.KILL_LEADER
        ? S11
        : new Metric("", fault + ": ms without any put", Double.NaN);
  }

  static Metric clientStall(Fault fault) {
    return fault == Fault.KILL_LEADER
        ? S11B
        : new Metric("", fault + ": ms without a put of one client", Double.NaN);
  }

  private int number() {
    return name.isEmpty() ? Integer.MAX_VALUE : Integer.parseInt(name.replaceAll("\\D", ""));
  }

  /** Higher is better only for rates, and only rates have targets above 1. */
  String verdict(double ratio) {
    if (Double.isNaN(target)) {
      return "";
    }
    return (target > 1 ? ratio >= target : ratio <= target) ? "reached" : "missed";
  }
}
