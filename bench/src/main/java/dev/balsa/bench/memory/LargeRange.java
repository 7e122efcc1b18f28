package dev.balsa.bench.memory;

import com.google.protobuf.ByteString;
import dev.balsa.bench.etcd.KvRequests;
import dev.balsa.etcd.client.AsyncStream;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.RangeRequest;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/** Reads the whole store with {@code Range}, and with a {@code RangeStream} that pauses. */
record LargeRange(int keys) implements Workload {
  private static final ByteString VALUE = KvRequests.value(64 << 10);

  @Override
  public long quotaBytes() {
    return (16 << 20) + (VALUE.size() + 1024L) * keys;
  }

  @Override
  public void run(MemberMonitor member, CaseReport report)
      throws IOException, InterruptedException {
    EtcdClient client = member.connect();
    KvRequests.putAll(client, keys, 8, i -> KvRequests.put("r/" + i, VALUE));
    report.note("values in the range, MiB", ((long) keys * VALUE.size()) >> 20);
    long start = System.nanoTime();
    try {
      report.exactly(
          "keys from Range",
          client.call(Rpc.RANGE, KvRequests.prefix("r/").build()).getKvsCount(),
          keys);
    } catch (ClientException failure) {
      if (!failure.reason().contains("limit")) {
        throw failure;
      }
      report.note(
          "Range is rejected with advice to set a limit after, ms",
          MemberMonitor.millisSince(start));
    }

    AtomicLong received = new AtomicLong();
    AsyncStream<RangeRequest> stream =
        client.streamAsync(
            Rpc.RANGE_STREAM, chunk -> received.addAndGet(chunk.getRangeResponse().getKvsCount()));
    stream.request(1);
    stream.send(KvRequests.prefix("r/").build());
    stream.halfClose();
    member.await(
        "the first chunk arrives", () -> received.get() > 0 || stream.completion().isDone());
    member.reportHeap(report);
    start = System.nanoTime();
    stream.request(Integer.MAX_VALUE);
    member.await("the last chunk arrives", stream.completion()::isDone);
    stream.completion().join();
    report.exactly("keys from RangeStream", received.get(), keys);
    report.note("time of RangeStream, ms", MemberMonitor.millisSince(start));
  }
}
