package dev.balsa.bench.etcd;

import static dev.balsa.bench.etcd.Store.Values.LARGE;
import static dev.balsa.bench.etcd.Store.Values.MEDIUM;
import static dev.balsa.bench.etcd.Store.Values.SMALL;

import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.bench.framework.Measurement;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A short load on one feature of etcd's API.
 *
 * @param clients how many operations are in flight
 * @param target for the ratio of the rate to etcd's
 */
record Workload(String name, String input, int clients, double target, Operation operation) {
  /** Renewals are replicated, whereas etcd's leader keeps them in its memory. */
  private static final double REPLICATED = ComparedMetric.NO_TARGET;

  /** The workloads that leave the store as it is. */
  static final List<Workload> READING =
      List.of(
          new Workload("get", "1 KB", 1, 1, Operation.get(SMALL)),
          new Workload("get", "1 KB", 32, 1, Operation.get(SMALL)),
          new Workload("get", "100 KB", 1, 1.3, Operation.get(MEDIUM)),
          new Workload("get", "1 MB", 1, 1.3, Operation.get(LARGE)),
          new Workload("list", "100 pairs", 1, 1, Operation.list(100)),
          new Workload("list", "10,000 pairs", 1, 1.3, Operation.list(10_000)),
          new Workload("keys", "100", 1, 1, Operation.keys(100)),
          new Workload("keys", "10,000", 1, 1, Operation.keys(10_000)),
          new Workload("count", "100 keys", 1, 1, Operation.count(100)),
          new Workload("count", "10,000 keys", 1, 1, Operation.count(10_000)),
          new Workload("status", "of the leader", 1, 1, Operation.status()),
          new Workload("hash", "30 MB", 1, 1, Operation.hash()),
          new Workload("snapshot", "30 MB", 1, 1, Operation.snapshot()),
          new Workload("json-range", "1 pair", 4, 1, Operation.jsonRange(1)),
          new Workload("json-range", "1,000 pairs", 1, 1, Operation.jsonRange(1_000)));

  /** The workloads whose writes are discarded after each turn. */
  static final List<Workload> WRITING =
      List.of(
          new Workload("put", "1 KB", 1, 1, Operation.put(SMALL)),
          new Workload("put", "1 KB", 32, 1, Operation.put(SMALL)),
          new Workload("txn", "1 comparison and put", 8, 1, Operation.txn(1)),
          new Workload("txn", "100 comparisons and puts", 8, 1, Operation.txn(100)),
          new Workload("delete", "1 new key", 8, 1, Operation.putAndDelete(1)),
          new Workload("delete", "100 new keys", 8, 1, Operation.putAndDelete(100)),
          new Workload("lease", "with 1 key", 8, 1, Operation.grantAndRevoke(1)),
          new Workload("lease", "with 100 keys", 8, 1, Operation.grantAndRevoke(100)),
          new Workload("renew", "a lease", 1, REPLICATED, Operation.renew()),
          new Workload("renew", "a lease", 32, REPLICATED, Operation.renew()),
          new Workload("watch", "1 watcher at a follower", 1, 1, Operation.putToEvent(1)),
          new Workload("watch", "100 watchers at a follower", 1, 1, Operation.putToEvent(100)),
          new Workload("lock", "and unlock", 1, 1, Operation.lock()),
          new Workload("lock", "and unlock", 12, 1, Operation.lock()),
          new Workload("json-put", "1 KB", 4, 1, Operation.jsonPut(SMALL)),
          new Workload("json-put", "100 KB", 4, 1, Operation.jsonPut(MEDIUM)),
          new Workload("replay", "100 events", 1, 1, Operation.replay(100)),
          new Workload("replay", "5,000 events", 1, 1, Operation.replay(5_000)),
          new Workload("put", "100 KB", 16, 1.2, Operation.put(MEDIUM)));

  static final List<Workload> ALL = Stream.concat(READING.stream(), WRITING.stream()).toList();

  ComparedMetric metric() {
    String title =
        "%s %s%s".formatted(name, input, clients == 1 ? "" : ", " + clients + " clients");
    return ComparedMetric.rate(title).withTarget(target);
  }

  /** Runs the workload, and then restores the store. Throws if a response is wrong. */
  Measurement measure(Store store, Duration duration) throws IOException, InterruptedException {
    Measurement measured =
        LoadGenerator.run(clients, operation.prepare(store, clients), duration, store.processes());
    if (WRITING.contains(this)) {
      store.discardWrites();
    }
    return measured;
  }
}
