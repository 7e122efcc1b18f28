package dev.balsa.bench.memory;

import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.RangeStreamResponse;
import dev.balsa.server.client.AsyncGrpcClient;
import dev.balsa.server.client.GrpcFailure;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;

/** Reads the whole store with {@code Range}, and with a {@code RangeStream} that pauses. */
record LargeRange(int keys) implements Workload {
  private static final Bytes VALUE = LoadClient.value(64 << 10);

  @Override
  public long quotaBytes() {
    return (16 << 20) + (VALUE.length() + 1024L) * keys;
  }

  @Override
  public void run(MeasuredMember member, CaseReport report) throws IOException {
    LoadClient client = member.connect();
    client.putAll(keys, 8, i -> LoadClient.put("r/" + i, VALUE));
    report.note("values in the range, MiB", ((long) keys * VALUE.length()) >> 20);
    long start = System.nanoTime();
    try {
      report.exactly("keys from Range", client.range(LoadClient.prefix("r/")).getKvsCount(), keys);
    } catch (CompletionException failure) {
      if (!GrpcFailure.of(failure).text().contains("limit")) {
        throw failure;
      }
      report.note("Range is refused and advises a limit after, ms", LoadClient.millisSince(start));
    }

    AtomicLong received = new AtomicLong();
    AsyncGrpcClient.OpenCall stream =
        client
            .grpc()
            .open(
                "KV/RangeStream",
                RangeStreamResponse.getDefaultInstance(),
                piece -> received.addAndGet(piece.getRangeResponse().getKvsCount()));
    stream.request(1);
    stream.send(LoadClient.prefix("r/").build());
    stream.halfClose();
    member.await("the first piece", () -> received.get() > 0 || stream.end().isDone());
    member.reportHeap(report);
    start = System.nanoTime();
    stream.request(Integer.MAX_VALUE);
    member.await("the last piece", stream.end()::isDone);
    stream.end().join();
    report.exactly("keys from RangeStream", received.get(), keys);
    report.note("time of RangeStream, ms", LoadClient.millisSince(start));
  }
}
