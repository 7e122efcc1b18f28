package dev.balsa.bench.memory;

import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RangeResponse;
import dev.balsa.server.rpc.Protos;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * Does as kube-apiserver does: it lists in pages at one revision while the keys change, and then
 * watches from that revision with the previous values.
 */
record PodListAndWatch(int pods) implements Workload {
  private static final String PREFIX = "/registry/pods/";
  private static final Bytes POD = LoadClient.value(4096);

  @Override
  public long quotaBytes() {
    return (16 << 20) + 2 * (POD.length() + 512L) * pods;
  }

  @Override
  public void run(MeasuredMember member, CaseReport report) throws IOException {
    LoadClient writer = member.connect();
    Runnable writeAll =
        () ->
            writer.putAll(
                pods, 20, i -> LoadClient.put(PREFIX + "namespace-" + i % 500 + "/pod-" + i, POD));
    writeAll.run();

    LoadClient client = member.connect();
    long start = System.nanoTime();
    RangeRequest.Builder request = LoadClient.prefix(PREFIX).setLimit(500);
    RangeResponse page = client.range(request);
    request.setRevision(page.getHeader().getRevision());
    CompletableFuture<Void> updates =
        CompletableFuture.runAsync(writeAll, Thread.ofPlatform().daemon()::start);
    long listed = page.getKvsCount();
    while (page.getMore()) {
      page =
          client.range(
              request.setKey(
                  page.getKvsList().getLast().getKey().concat(Protos.bytes(Bytes.utf8("\0")))));
      listed += page.getKvsList().stream().filter(pod -> pod.getVersion() == 1).count();
    }
    report.exactly("pods listed as they were at the first page", listed, pods);
    report.note("time of the list, ms", LoadClient.millisSince(start));

    CountingWatch watch = new CountingWatch(client, PREFIX, request.getRevision() + 1);
    watch.read();
    updates.join();
    member.await("the events", () -> watch.events() >= pods);
    report.exactly("updates that the watcher received", watch.events(), pods);
    member.reportHeap(report);
  }
}
