package dev.balsa.bench.memory;

import com.google.protobuf.ByteString;
import dev.balsa.bench.etcd.KvRequests;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.CompactionRequest;
import dev.balsa.etcd.rpc.DeleteRangeRequest;
import dev.balsa.etcd.rpc.RangeRequest;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/** Fills the store, continues to write, and then frees space without defragmenting or disarming. */
record FullQuota(long quotaBytes) implements Workload {
  private static final ByteString VALUE = KvRequests.value(1024);
  private static final int BATCH = 100;
  private static final int LATER_WRITES = 200;

  @Override
  public void run(MemberMonitor member, CaseReport report)
      throws IOException, InterruptedException {
    EtcdClient client = member.connect();
    report.exactly(
        "rejections that ended the filling",
        rejections(client, "q/", (int) (quotaBytes / VALUE.size())),
        1);
    report.note("keys", KvRequests.count(client, "q/"));
    report.atMost(
        "store, percent of the quota",
        Math.ceilDiv(member.status().getDbSize() * 100, quotaBytes),
        100);
    int rejected =
        IntStream.range(0, LATER_WRITES)
            .map(i -> rejections(client, "q/further/" + i + "/", BATCH))
            .sum();
    report.exactly("further writes that were rejected", rejected, LATER_WRITES);
    report.exactly("alarms while it is full", member.status().getErrorsCount(), 1);
    member.reportHeap(report);

    long revision = 0;
    for (int part = 10; part < 30; part++) {
      RangeRequest.Builder keys = KvRequests.prefix("q/" + part);
      DeleteRangeRequest.Builder delete =
          DeleteRangeRequest.newBuilder().setKey(keys.getKey()).setRangeEnd(keys.getRangeEnd());
      revision = client.call(Rpc.DELETE_RANGE, delete.build()).getHeader().getRevision();
    }
    client.call(Rpc.COMPACT, CompactionRequest.newBuilder().setRevision(revision).build());
    report.exactly(
        "rejections after a delete and a compaction", rejections(client, "q/again/", BATCH), 0);
  }

  /** Writes keys, and stops at the first rejection for lack of space. */
  private static int rejections(EtcdClient client, String prefix, int keys) {
    try {
      KvRequests.putAll(client, keys, BATCH, i -> KvRequests.put(prefix + i, VALUE));
      return 0;
    } catch (CompletionException failure) {
      if (!(failure.getCause() instanceof ClientException rejected
          && rejected.reason().equals("etcdserver: mvcc: database space exceeded"))) {
        throw failure;
      }
      return 1;
    }
  }
}
