package dev.balsa.server.comparison;

import dev.balsa.server.TextClient;
import java.util.ArrayDeque;
import java.util.Deque;

/** Random requests for keys, history, leases and watches. */
final class KeyWorkload {
  private final Comparison servers;
  private final RandomRequests random;
  private final Deque<WatchPair> watches = new ArrayDeque<>();
  private long compacted = Long.MIN_VALUE;

  KeyWorkload(Comparison servers, RandomRequests random) {
    this.servers = servers;
    this.random = random;
  }

  void run(int steps) {
    for (int i = 0; i < steps; i++) {
      switch (random.below(20)) {
        case 0, 1, 2, 3 -> ask("KV/Put", random.put());
        case 4, 5, 6, 7, 8 -> ask("KV/Range", random.range());
        case 9 -> ask("KV/DeleteRange", random.delete());
        case 10, 11 -> lease();
        case 12 -> history();
        default -> ask("KV/Txn", random.chance(1) ? random.wideTxn() : random.txn(2));
      }
    }
    finishWatches();
    servers.call(Comparison.ANONYMOUS, "Maintenance/HashKV", "");
  }

  /**
   * Sends a lease request. Leases outlive the test, because the two servers would not expire one at
   * the same moment.
   */
  private void lease() {
    String id = "ID:" + random.lease();
    switch (random.below(8)) {
      case 0 -> ask("Lease/LeaseRevoke", id);
      case 1, 2 -> ask("Lease/LeaseTimeToLive", id + random.maybe(70, "keys:true"));
      case 3 -> ask("Lease/LeaseLeases", "");
      case 4 -> ask("Lease/LeaseKeepAlive", id);
      default ->
          ask(
              "Lease/LeaseGrant",
              id + " TTL:" + random.oneOf("100000", "200000", "9000000000", "9000000001"));
    }
  }

  private void history() {
    long revision = random.revision() + (random.chance(20) ? 2 : 0);
    int kind = random.below(5);
    if ((kind == 1 || kind == 2) && servers.known.avoidsHash(revision, compacted)) {
      return;
    }
    switch (kind) {
      case 0 -> {
        // Whether a compaction overtakes a watcher depends on timing.
        finishWatches();
        if (ask("KV/Compact", "physical:true revision:" + revision)) {
          compacted = revision;
        }
      }
      case 1, 2 ->
          servers.call(
              Comparison.ANONYMOUS, "Maintenance/HashKV", random.maybe(70, "revision:" + revision));
      default ->
          watches.add(
              new WatchPair(servers, random, random.chance(30) ? 0 : Math.max(0, revision)));
    }
  }

  private void finishWatches() {
    watches.forEach(WatchPair::finish);
    watches.clear();
  }

  /** Returns whether the request succeeded. */
  private boolean ask(String method, String request) {
    TextClient.Response response =
        servers.offer(Comparison.ANONYMOUS, method, request, random.chance(15));
    return response != null && response.error().isEmpty();
  }
}
