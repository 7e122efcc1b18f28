package dev.balsa.cli.random;

import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.faults.history.ClientHistory;
import dev.balsa.faults.history.ClientHistory.Write;
import dev.balsa.faults.history.ClientHistory.WriteOutcome;
import dev.balsa.faults.workload.TextRequests;
import dev.balsa.faults.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Sends expensive transactions, and often cancels them. Not thread-safe. */
final class HeavyClient {
  /** Each transaction writes a key with this prefix, which shows whether it took effect. */
  static final String WRITTEN_PREFIX = "heavy/written/";

  private static final String VALUES_PREFIX = "heavy/values/";
  private static final int VALUES = 8;
  private static final int VALUE_LENGTH = 20_000;

  /** Most of these responses exceed the server's limit. */
  private static final int MAX_LARGE_READS = 120;

  private static final int MAX_SLOW_READS = 30;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final RandomGenerator random;
  private final ClientHistory history;
  private int valuesWritten;
  private long count;

  HeavyClient(RandomGenerator random, ClientHistory history) {
    this.random = random;
    this.history = history;
  }

  void largeResponse(EtcdClient member) {
    for (; valuesWritten < VALUES; valuesWritten++) {
      member.call(
          Rpc.PUT, TextRequests.put(VALUES_PREFIX + valuesWritten, "v".repeat(VALUE_LENGTH)));
    }
    send(member, "large", TextRequests.prefix(VALUES_PREFIX), random.nextInt(MAX_LARGE_READS) + 1);
  }

  /** Each read sorts all keys of {@link Workload#uniqueWrites}. */
  void slowRequest(EtcdClient member) {
    RangeRequest.Builder read =
        TextRequests.prefix(Workload.UNIQUE_PREFIX)
            .setSortTarget(RangeRequest.SortTarget.VALUE)
            .setSortOrder(RangeRequest.SortOrder.DESCEND)
            .setLimit(1);
    send(member, "slow", read, random.nextInt(MAX_SLOW_READS) + 1);
  }

  private void send(EtcdClient member, String kind, RangeRequest.Builder read, int reads) {
    String value = kind + count++;
    String key = WRITTEN_PREFIX + value;
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().setRequestPut(TextRequests.put(key, value));
    for (int i = 0; i < reads; i++) {
      txn.addSuccessBuilder().setRequestRange(read);
    }
    Duration timeout = random.nextBoolean() ? TIMEOUT : Duration.ofMillis(random.nextInt(1, 500));
    try {
      long revision = member.call(Rpc.TXN, txn.build(), timeout).getHeader().getRevision();
      history.writes.add(new Write(List.of(key), value, WriteOutcome.ACKNOWLEDGED, revision));
    } catch (ClientException e) {
      // The member may reject these requests for any reason, but must report the right outcome.
      history.writes.add(new Write(List.of(key), value, TextRequests.outcome(e), 0));
    }
  }
}
