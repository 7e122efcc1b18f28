package dev.balsa.bench.memory;

import com.google.protobuf.ByteString;
import dev.balsa.bench.etcd.CountingWatch;
import dev.balsa.bench.etcd.KvRequests;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RangeResponse;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * Imitates kube-apiserver: lists keys in pages at one revision while they change, and then watches
 * from that revision with previous values.
 */
record PodListAndWatch(int pods) implements Workload {
  private static final String PREFIX = "/registry/pods/";
  private static final ByteString POD = KvRequests.value(4096);

  @Override
  public long quotaBytes() {
    return (16 << 20) + 2 * (POD.size() + 512L) * pods;
  }

  @Override
  public void run(MemberMonitor member, CaseReport report)
      throws IOException, InterruptedException {
    EtcdClient writer = member.connect();
    Runnable writeAll =
        () ->
            KvRequests.putAll(
                writer,
                pods,
                20,
                i -> KvRequests.put(PREFIX + "namespace-" + i % 500 + "/pod-" + i, POD));
    writeAll.run();

    EtcdClient client = member.connect();
    long start = System.nanoTime();
    RangeRequest.Builder request = KvRequests.prefix(PREFIX).setLimit(500);
    RangeResponse page = client.call(Rpc.RANGE, request.build());
    request.setRevision(page.getHeader().getRevision());
    CompletableFuture<Void> updates =
        CompletableFuture.runAsync(writeAll, Thread.ofPlatform().daemon()::start);
    long listed = page.getKvsCount();
    while (page.getMore()) {
      request.setKey(page.getKvsList().getLast().getKey().concat(ByteString.copyFromUtf8("\0")));
      page = client.call(Rpc.RANGE, request.build());
      listed += page.getKvsList().stream().filter(pod -> pod.getVersion() == 1).count();
    }
    report.exactly("pods listed as they were at the first page", listed, pods);
    report.note("time of the list, ms", MemberMonitor.millisSince(start));

    CountingWatch watch = new CountingWatch(client, PREFIX, request.getRevision() + 1);
    watch.read();
    updates.join();
    member.await("all events arrive", () -> watch.events() >= pods);
    report.exactly("updates that the watcher received", watch.events(), pods);
    member.reportHeap(report);
  }
}
