package dev.balsa.bench.etcd;

/** The metrics that are compared. Each has a target for Balsa's value divided by etcd's. */
enum Metric {
  S1("puts/s, 256 B, 64 clients", 3.0),
  S2("puts/s, 256 B, 256 clients", 2.5),
  S3("puts/s, 1 KiB, 64 clients", 3.0),
  S4("put, 1 client, p50 µs", 0.45),
  S5("put, 64 clients, p99 µs", 0.33),
  S6("CPU µs of a put, 64 clients", 0.35),
  S7("linearizable reads/s, 64 clients", 3.0),
  S8("serializable reads/s, 64 clients", 2.5),
  S9("95 % reads, 5 % puts, calls/s", 3.5),
  S10("CPU µs of a linearizable read", 0.3),
  S11("leader killed: ms to the first put", 0.75),
  S11B("leader killed: ms until all clients write", 0.55),
  S12("restart of a full member: ms to a read", 0.5),
  S13("peak memory while it is filled, MiB", 1.0),
  S14("events/s, 100 watchers, 16 writers", 2.5),
  S15("put to event, 1 writer, p99 µs", 0.4);

  final String title;
  final double target;

  Metric(String title, double target) {
    this.title = title;
    this.target = target;
  }

  /** Higher is better only for rates, and only rates have targets above 1. */
  boolean isReachedBy(double ratio) {
    return target > 1 ? ratio >= target : ratio <= target;
  }
}
