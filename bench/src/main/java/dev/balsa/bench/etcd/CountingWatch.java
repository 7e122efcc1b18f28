package dev.balsa.bench.etcd;

import dev.balsa.bench.framework.KvRequests;
import dev.balsa.etcd.client.AsyncStream;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.etcd.rpc.WatchResponse;
import dev.balsa.faults.LocalCluster;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A stream with one watcher of a prefix. */
final class CountingWatch {
  private final CompletableFuture<WatchResponse> created = new CompletableFuture<>();
  private final AtomicLong events = new AtomicLong();
  private final AsyncStream<WatchRequest> stream;
  private long revision;

  /** Creates the watcher, which asks for previous values. */
  CountingWatch(EtcdClient client, String prefix) {
    stream = client.streamAsync(Rpc.WATCH, this::receive);
    stream.request(Integer.MAX_VALUE);
    stream.send(KvRequests.watch(prefix, 0, true));
  }

  /** Returns a future that completes when the member has created the watcher. */
  CompletableFuture<?> created() {
    return CompletableFuture.anyOf(created, stream.completion())
        .orTimeout(LocalCluster.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Returns the number of events so far. Throws if the stream failed or delivered revisions out of
   * order.
   */
  long events() {
    if (stream.completion().isDone()) {
      stream.completion().join();
    }
    return events.get();
  }

  private void receive(WatchResponse response) {
    if (response.getCanceled()) {
      throw new IllegalStateException("the member canceled a watcher: " + response);
    }
    created.complete(response);
    if (response.getEventsCount() > 0) {
      if (response.getEvents(0).getKv().getModRevision() <= revision) {
        throw new IllegalStateException(
            "received an out-of-order event after revision " + revision);
      }
      revision = response.getEventsList().getLast().getKv().getModRevision();
      events.addAndGet(response.getEventsCount());
    }
  }
}
