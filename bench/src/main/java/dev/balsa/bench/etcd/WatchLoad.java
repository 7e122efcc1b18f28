package dev.balsa.bench.etcd;

import com.google.protobuf.ByteString;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.bench.framework.Measurement;
import dev.balsa.etcd.client.AsyncStream;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.etcd.rpc.WatchResponse;
import dev.balsa.faults.LocalCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.HdrHistogram.Recorder;

/**
 * Writers of one key, and 100 watchers of it that each have a stream and are spread over all
 * members. Each value holds the time of its put.
 */
final class WatchLoad {
  private static final int WATCHERS = 100;
  private static final int CONNECTIONS = 12;
  private static final String KEY = "watchkey";

  private final Recorder eventNanos = new Recorder(3);
  private final LongAdder created = new LongAdder();
  private final LongAdder events = new LongAdder();

  private WatchLoad() {}

  /** Measures the events after a warm-up of half the duration. */
  static Measurement measure(LocalCluster cluster, int writers, Duration duration)
      throws IOException, InterruptedException {
    return measure(cluster, writers, duration.dividedBy(2), duration);
  }

  /** Measures the events. Throws unless every watcher receives one for each put. */
  static Measurement measure(LocalCluster cluster, int writers, Duration warmUp, Duration duration)
      throws IOException, InterruptedException {
    WatchLoad watchers = new WatchLoad();
    // Waiting also keeps watchers on a lagging member from seeing the previous measurement's puts.
    long leader = cluster.awaitLeader();
    try (Connections connections = new Connections(cluster)) {
      watchers.watch(
          IntStream.range(0, CONNECTIONS)
              .mapToObj(i -> connections.open(i % cluster.size() + 1))
              .toList());
      cluster.await("all watchers are created", () -> watchers.created.sum() == WATCHERS);
      try (LoadGenerator puts = KvLoad.start(connections, leader, writers, WatchLoad::put)) {
        Thread.sleep(warmUp);
        Measurement measured = Measurement.take(watchers.eventNanos, duration, List.of());
        puts.requireSuccess();
        cluster.await(
            "every watcher has received every put",
            () -> watchers.events.sum() == puts.succeeded() * WATCHERS);
        return measured;
      }
    }
  }

  private void watch(List<EtcdClient> clients) {
    WatchRequest.Builder create = WatchRequest.newBuilder();
    create.getCreateRequestBuilder().setKey(ByteString.copyFromUtf8(KEY));
    for (int i = 0; i < WATCHERS; i++) {
      AsyncStream<WatchRequest> stream =
          clients.get(i % clients.size()).streamAsync(Rpc.WATCH, this::receive);
      stream.request(Integer.MAX_VALUE);
      stream.send(create.build());
    }
  }

  private static CompletableFuture<?> put(EtcdClient client) {
    ByteBuffer value = ByteBuffer.allocate(KvLoad.VALUE.size()).putLong(0, System.nanoTime());
    return client.callAsync(Rpc.PUT, KvRequests.put(KEY, ByteString.copyFrom(value)).build(), null);
  }

  private void receive(WatchResponse response) {
    long now = System.nanoTime();
    if (response.getCreated()) {
      created.increment();
    }
    response
        .getEventsList()
        .forEach(event ->
            eventNanos.recordValue(
                now - event.getKv().getValue().asReadOnlyByteBuffer().getLong()));
    events.add(response.getEventsCount());
  }
}
