package dev.balsa.bench.memory;

import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.CompactionRequest;
import dev.balsa.etcd.rpc.CompactionResponse;
import dev.balsa.etcd.rpc.DeleteRangeRequest;
import dev.balsa.etcd.rpc.DeleteRangeResponse;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.server.client.GrpcFailure;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/** Fills the store, goes on writing, and then makes room without defragmenting or disarming. */
record FullQuota(long quotaBytes) implements Workload {
  private static final Bytes VALUE = LoadClient.value(1024);
  private static final int BATCH = 100;
  private static final int LATER_WRITES = 200;

  @Override
  public void run(MeasuredMember member, CaseReport report) throws IOException {
    LoadClient client = member.connect();
    report.exactly(
        "refusals that ended the filling",
        refusals(client, "q/", (int) (quotaBytes / VALUE.length())),
        1);
    report.note("keys", client.count("q/"));
    report.atMost(
        "store, percent of the quota",
        Math.ceilDiv(client.status().getDbSize() * 100, quotaBytes),
        100);
    int refused =
        IntStream.range(0, LATER_WRITES)
            .map(i -> refusals(client, "q/further/" + i + "/", BATCH))
            .sum();
    report.exactly("further writes that were refused", refused, LATER_WRITES);
    report.exactly("alarms while it is full", client.status().getErrorsCount(), 1);
    member.reportHeap(report);

    long revision = 0;
    for (int part = 10; part < 30; part++) {
      RangeRequest.Builder keys = LoadClient.prefix("q/" + part);
      DeleteRangeRequest.Builder delete =
          DeleteRangeRequest.newBuilder().setKey(keys.getKey()).setRangeEnd(keys.getRangeEnd());
      revision =
          client
              .grpc()
              .call("KV/DeleteRange", delete, DeleteRangeResponse.getDefaultInstance())
              .join()
              .getHeader()
              .getRevision();
    }
    client
        .grpc()
        .call(
            "KV/Compact",
            CompactionRequest.newBuilder().setRevision(revision),
            CompactionResponse.getDefaultInstance())
        .join();
    report.exactly(
        "refusals after a delete and a compaction", refusals(client, "q/again/", BATCH), 0);
  }

  /** Writes keys, and stops at the first refusal for lack of space. */
  private static int refusals(LoadClient client, String prefix, int keys) {
    try {
      client.putAll(keys, BATCH, i -> LoadClient.put(prefix + i, VALUE));
      return 0;
    } catch (CompletionException failure) {
      if (!"etcdserver: mvcc: database space exceeded".equals(GrpcFailure.of(failure).text())) {
        throw failure;
      }
      return 1;
    }
  }
}
