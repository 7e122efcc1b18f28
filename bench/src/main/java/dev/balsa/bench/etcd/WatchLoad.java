package dev.balsa.bench.etcd;

import dev.balsa.bench.memory.LoadClient;
import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.etcd.rpc.WatchResponse;
import dev.balsa.server.client.AsyncGrpcClient;
import dev.balsa.server.rpc.Protos;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.HdrHistogram.Recorder;

/**
 * Writers of one key and 100 watchers of it, each with its own stream, on all members. A value
 * carries the time of its put.
 */
final class WatchLoad {
  private static final int WATCHERS = 100;
  private static final int CONNECTIONS = 12;
  private static final Bytes KEY = Bytes.utf8("watchkey");

  private final Recorder eventNanos = new Recorder(3);
  private final Semaphore created = new Semaphore(0);
  private final Semaphore events = new Semaphore(0);

  /** Measures the events, and fails unless each watcher gets one for each put. */
  CallLoad.Result run(ServerProcesses cluster, int writers, Duration time)
      throws IOException, InterruptedException {
    List<LoadClient> connections =
        IntStream.range(0, CONNECTIONS).mapToObj(i -> cluster.connect(i % cluster.size())).toList();
    // A watcher on a member that is behind would see the puts of the measurement before.
    cluster.awaitLeader();
    WatchRequest.Builder create = WatchRequest.newBuilder();
    create.getCreateRequestBuilder().setKey(Protos.bytes(KEY));
    for (int i = 0; i < WATCHERS; i++) {
      AsyncGrpcClient.OpenCall stream =
          connections
              .get(i % CONNECTIONS)
              .grpc()
              .open("Watch/Watch", WatchResponse.getDefaultInstance(), this::receive);
      stream.request(Integer.MAX_VALUE);
      stream.send(create.build());
    }
    await(created, WATCHERS, "watchers");
    CallLoad puts = new CallLoad(cluster, WatchLoad::put);
    CallLoad.Result result = puts.run(writers, time, eventNanos);
    await(events, Math.toIntExact(puts.calls() * WATCHERS), "events");
    cluster.disconnect();
    return result;
  }

  private static CompletableFuture<?> put(LoadClient client) {
    return KvCalls.put(
        client,
        KEY,
        Bytes.wrap(
            ByteBuffer.allocate(KvCalls.VALUE.length()).putLong(0, System.nanoTime()).array()),
        null);
  }

  private void receive(WatchResponse response) {
    long now = System.nanoTime();
    if (response.getCreated()) {
      created.release();
    }
    response
        .getEventsList()
        .forEach(event ->
            eventNanos.recordValue(
                now - event.getKv().getValue().asReadOnlyByteBuffer().getLong()));
    events.release(response.getEventsCount());
  }

  private static void await(Semaphore seen, int count, String what)
      throws IOException, InterruptedException {
    if (!seen.tryAcquire(count, 1, TimeUnit.MINUTES)) {
      throw new IOException(
          "only " + seen.availablePermits() + " of " + count + " " + what + " came");
    }
  }
}
