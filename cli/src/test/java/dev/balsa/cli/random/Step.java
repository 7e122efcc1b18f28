package dev.balsa.cli.random;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.etcd.client.BlockingStream;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.ClientSettings;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.kv.Event;
import dev.balsa.etcd.lock.LockRequest;
import dev.balsa.etcd.lock.UnlockRequest;
import dev.balsa.etcd.rpc.CompactionRequest;
import dev.balsa.etcd.rpc.DeleteRangeRequest;
import dev.balsa.etcd.rpc.DeleteRangeResponse;
import dev.balsa.etcd.rpc.HashKVRequest;
import dev.balsa.etcd.rpc.LeaseGrantRequest;
import dev.balsa.etcd.rpc.LeaseKeepAliveRequest;
import dev.balsa.etcd.rpc.LeaseLeasesRequest;
import dev.balsa.etcd.rpc.LeaseTimeToLiveRequest;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.PutResponse;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RangeResponse;
import dev.balsa.etcd.rpc.ResponseOp;
import dev.balsa.etcd.rpc.SnapshotRequest;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.etcd.rpc.TxnResponse;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.etcd.rpc.WatchResponse;
import dev.balsa.faults.LocalMember;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One step of one client against one member. It verifies the responses, and throws if a request
 * fails. Not thread-safe.
 */
final class Step {
  /** No step waits longer, so that faults and backpressure do not stall the workload. */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final ClientSettings SETTINGS = ClientSettings.DEFAULT.withoutRetryAfter();
  private static final int MAX_BURST_BYTES = 32 << 20;
  private static final int MAX_WATCH_STREAMS = 20;

  private final SharedState shared;
  private final RandomGenerator random;
  private final Generator generator;
  private final LocalMember member;
  private final EtcdClient grpc;
  private final @Nullable JsonClient json;

  /** The pause after each response of a stream. The longest ones stop reading altogether. */
  private final Duration readPause;

  /** How long a stream stays open. The longest ones see the whole store rewritten. */
  private final Duration holdTime;

  Step(
      SharedState shared,
      RandomGenerator random,
      Phase phase,
      LocalMember member,
      EtcdClient grpc,
      boolean useJson) {
    this.shared = shared;
    this.random = random;
    this.generator =
        new Generator(random, phase, shared.createdKeys, phase.leased() ? shared.lease.get() : 0);
    this.member = member;
    this.grpc = grpc;
    this.json = useJson ? new JsonClient(member) : null;
    this.readPause = Duration.ofMillis(random.nextBoolean() ? 0 : Phase.logUniform(random, 20_000));
    this.holdTime =
        Duration.ofMillis(random.nextInt(1_000, random.nextInt(5) == 0 ? 20_000 : 5_000));
  }

  /** Returns a client that opens a new connection. */
  static EtcdClient connect(LocalMember member) {
    return new EtcdClient(member.clientAddress(), SETTINGS);
  }

  void run(Kind kind) {
    switch (kind) {
      case PUT -> {
        PutResponse response = call(Rpc.PUT, generator.put());
        shared.observe(response.getHeader());
        Generator.verify(response.getPrevKv());
      }
      case BULK_PUT ->
          txn(generator.puts(Generator.MAX_OPERATIONS, Phase.MAX_PAYLOAD_BYTES).build());
      case BURST -> burst();
      case RANGE -> range(generator.range().setSerializable(random.nextBoolean()));
      case SORTED_RANGE -> range(generator.sortedRange());
      case HISTORICAL_RANGE -> range(generator.range().setRevision(pastRevision()));
      case DELETE_RANGE -> deleteRange();
      case TXN -> txn(generator.txn());
      case COMPACT ->
          call(
              Rpc.COMPACT,
              CompactionRequest.newBuilder()
                  .setRevision(pastRevision())
                  .setPhysical(random.nextBoolean())
                  .build());
      case LEASES -> leases();
      case LEASE_KEYS ->
          call(
              Rpc.LEASE_TIME_TO_LIVE,
              LeaseTimeToLiveRequest.newBuilder().setID(shared.lease.get()).setKeys(true).build());
      case HASH -> call(Rpc.HASH_KV, HashKVRequest.getDefaultInstance());
      case WATCH -> watch(0);
      case HISTORICAL_WATCH -> watch(pastRevision());
      case RANGE_STREAM ->
          download(
              grpc.stream(Rpc.RANGE_STREAM, generator.range().build()),
              chunk -> chunk.getRangeResponse().getKvsList().forEach(Generator::verify));
      case SNAPSHOT ->
          download(grpc.stream(Rpc.SNAPSHOT, SnapshotRequest.getDefaultInstance()), _ -> {});
      case LOCKS -> locks();
      case CONNECTIONS -> connections();
    }
  }

  private long pastRevision() {
    return generator.pastRevision(shared.revision());
  }

  /** Makes a call, and occasionally gives up while the member is still working on it. */
  private <Q extends Message, R extends Message> R call(Rpc<Q, R> rpc, Q request) {
    Duration timeout =
        random.nextInt(20) == 0 ? Duration.ofMillis(Phase.logUniform(random, 500)) : TIMEOUT;
    return json == null ? grpc.call(rpc, request, timeout) : json.call(rpc, request, timeout);
  }

  private void range(RangeRequest.Builder request) {
    RangeResponse response = call(Rpc.RANGE, request.build());
    response.getKvsList().forEach(Generator::verify);
    long limit = request.getLimit() == 0 ? Long.MAX_VALUE : request.getLimit();
    require(
        response.getKvsCount()
            == (request.getCountOnly() ? 0 : Math.min(limit, response.getCount())),
        "a range has the wrong number of keys");
  }

  private void deleteRange() {
    DeleteRangeRequest request = generator.deleteRange();
    DeleteRangeResponse response = call(Rpc.DELETE_RANGE, request);
    shared.observe(response.getHeader());
    response.getPrevKvsList().forEach(Generator::verify);
    require(
        response.getPrevKvsCount() == (request.getPrevKv() ? response.getDeleted() : 0),
        "a deletion has the wrong number of previous values");
  }

  private void txn(TxnRequest request) {
    TxnResponse response = call(Rpc.TXN, request);
    shared.observe(response.getHeader());
    for (ResponseOp operation : response.getResponsesList()) {
      operation.getResponseRange().getKvsList().forEach(Generator::verify);
    }
    require(
        response.getResponsesCount()
            == (response.getSucceeded() ? request.getSuccessCount() : request.getFailureCount()),
        "a transaction has the wrong number of responses");
  }

  private void burst() {
    List<CompletableFuture<?>> calls = new ArrayList<>();
    long bytes = 0;
    for (int count = Phase.logUniform(random, 1_000);
        count > 0 && bytes < MAX_BURST_BYTES;
        count--) {
      PutRequest put = generator.put();
      bytes += put.getSerializedSize();
      calls.add(
          random.nextInt(4) > 0
              ? grpc.callAsync(Rpc.PUT, put)
              : grpc.callAsync(Rpc.RANGE, generator.keys().setLimit(1).build()));
    }
    join(calls);
  }

  private void leases() {
    for (long lease : grant(Phase.logUniform(random, 500))) {
      // Most of the leases are left without a key, because these requests are sequential.
      if (random.nextInt(16) == 0) {
        grpc.call(Rpc.PUT, generator.put().toBuilder().setLease(lease).build());
        grpc.call(Rpc.LEASE_KEEP_ALIVE, LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      }
    }
    grpc.call(Rpc.LEASE_LEASES, LeaseLeasesRequest.getDefaultInstance());
  }

  private List<Long> grant(int count) {
    LeaseGrantRequest request =
        LeaseGrantRequest.newBuilder().setTTL(random.nextInt(3, 10)).build();
    var calls =
        Stream.generate(() -> grpc.callAsync(Rpc.LEASE_GRANT, request)).limit(count).toList();
    join(calls);
    return calls.stream().map(call -> call.resultNow().getID()).toList();
  }

  /**
   * Each holder releases its lock immediately. The calls that still wait at the end are canceled.
   */
  private void locks() {
    int names = Phase.logUniform(random, 8);
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (long lease : grant(Phase.logUniform(random, 200))) {
      ByteString name = ByteString.copyFromUtf8("random-lock/" + random.nextInt(names));
      LockRequest request = LockRequest.newBuilder().setName(name).setLease(lease).build();
      calls.add(
          grpc.callAsync(Rpc.LOCK, request, holdTime)
              .thenCompose(lock ->
                  grpc.callAsync(
                      Rpc.UNLOCK, UnlockRequest.newBuilder().setKey(lock.getKey()).build())));
    }
    join(calls);
  }

  /** Waits for all calls, and throws the first failure. */
  private static void join(List<? extends CompletableFuture<?>> calls) {
    try {
      CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ClientException cause ? cause : e;
    }
  }

  /**
   * Reads a stream to its end. A slow reader catches up once it has held the stream long enough.
   */
  private <R extends Message> void download(BlockingStream<?, R> stream, Consumer<R> receiver) {
    long end = System.nanoTime() + holdTime.toNanos();
    try (stream) {
      for (R response = stream.next(TIMEOUT); response != null; response = stream.next(TIMEOUT)) {
        receiver.accept(response);
        pause(end);
      }
      if (!stream.hasEnded()) {
        throw ClientException.unavailable("a stream sent nothing in time");
      }
    }
  }

  private void pause(long endNanos) {
    LockSupport.parkNanos(Math.min(readPause.toNanos(), endNanos - System.nanoTime()));
  }

  private void watch(long startRevision) {
    int watchers = Phase.logUniform(random, 2_000);
    if (json == null) {
      int streams = Math.min(watchers, Phase.logUniform(random, MAX_WATCH_STREAMS));
      watch(Collections.nCopies(streams, grpc), watchers / streams, startRevision);
      return;
    }
    long end = System.nanoTime() + holdTime.toNanos();
    Map<Long, Long> revisions = new HashMap<>();
    json.watch(
        Stream.generate(() -> generator.watch(startRevision)).limit(watchers).toList(),
        holdTime,
        response -> {
          verify(response, revisions);
          pause(end);
        });
    requireCreated(revisions);
  }

  /** Opens one stream on each client, and reads them in turn. */
  private void watch(List<EtcdClient> clients, int watchersPerStream, long startRevision) {
    Map<BlockingStream<WatchRequest, WatchResponse>, Map<Long, Long>> streams = new HashMap<>();
    try {
      for (EtcdClient client : clients) {
        BlockingStream<WatchRequest, WatchResponse> stream = client.stream(Rpc.WATCH);
        streams.put(stream, new HashMap<>());
        for (int i = 0; i < watchersPerStream; i++) {
          stream.send(generator.watch(startRevision));
        }
      }
      long end = System.nanoTime() + holdTime.toNanos();
      while (System.nanoTime() < end) {
        streams.forEach((stream, revisions) -> {
          WatchResponse response = stream.next(Duration.ofMillis(20).dividedBy(streams.size()));
          if (response != null) {
            verify(response, revisions);
          }
        });
        pause(end);
      }
      streams.forEach((stream, revisions) -> {
        WatchResponse response = revisions.isEmpty() ? stream.next(Duration.ZERO) : null;
        if (response != null) {
          verify(response, revisions);
        }
        requireCreated(revisions);
      });
    } finally {
      streams.keySet().forEach(BlockingStream::close);
    }
  }

  private void connections() {
    List<EtcdClient> clients =
        Stream.generate(() -> connect(member)).limit(Phase.logUniform(random, 100)).toList();
    try {
      watch(clients, 1, 0);
    } finally {
      clients.forEach(EtcdClient::close);
    }
  }

  /** Checks a response, given the last revision of each watcher of its stream. */
  private void verify(WatchResponse response, Map<Long, Long> revisions) {
    if (response.getCanceled() && response.getCompactRevision() == 0) {
      throw Status.ABORTED.withDescription(response.getCancelReason()).asRuntimeException();
    }
    long revision = revisions.getOrDefault(response.getWatchId(), 0L);
    for (Event event : response.getEventsList()) {
      Generator.verify(event.getKv());
      Generator.verify(event.getPrevKv());
      require(event.getKv().getModRevision() >= revision, "a watcher's revision went back");
      revision = event.getKv().getModRevision();
    }
    revisions.put(response.getWatchId(), revision);
    shared.counts.add(Counts.EVENTS, response.getEventsCount());
  }

  private static void requireCreated(Map<Long, Long> revisions) {
    if (revisions.isEmpty()) {
      throw ClientException.unavailable("no watcher was created in time");
    }
  }

  private static void require(boolean condition, String violation) {
    if (!condition) {
      throw new IllegalStateException(violation);
    }
  }
}
