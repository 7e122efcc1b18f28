package dev.balsa.bench.etcd;

import static dev.balsa.bench.etcd.KvLoad.check;
import static dev.balsa.bench.etcd.Store.SCRATCH;
import static dev.balsa.bench.etcd.Store.Values.SMALL;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.bench.etcd.Store.Values;
import dev.balsa.bench.framework.KvRequests;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.lock.LockRequest;
import dev.balsa.etcd.lock.UnlockRequest;
import dev.balsa.etcd.rpc.Compare;
import dev.balsa.etcd.rpc.HashKVRequest;
import dev.balsa.etcd.rpc.LeaseGrantRequest;
import dev.balsa.etcd.rpc.LeaseKeepAliveRequest;
import dev.balsa.etcd.rpc.LeaseRevokeRequest;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RequestOp;
import dev.balsa.etcd.rpc.SnapshotRequest;
import dev.balsa.etcd.rpc.StatusRequest;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.etcd.rpc.WatchResponse;
import dev.balsa.faults.workload.TextRequests;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What the clients of a {@link Workload} repeat. Requests go to the leader unless noted. */
@FunctionalInterface
interface Operation {
  LeaseGrantRequest GRANT = LeaseGrantRequest.newBuilder().setTTL(600).build();

  /**
   * Does what is not timed, and returns a function that starts the operation for a client. Its
   * future fails if a response is wrong.
   */
  IntFunction<CompletableFuture<?>> prepare(Store store, int clients);

  static Operation get(Values values) {
    return range(values, 1, 1, values.value(), range -> range.clearRangeEnd());
  }

  static Operation list(int keys) {
    return range(SMALL, keys, keys, SMALL.value(), range -> range);
  }

  static Operation keys(int keys) {
    return range(SMALL, keys, keys, ByteString.EMPTY, range -> range.setKeysOnly(true));
  }

  static Operation count(int keys) {
    return range(SMALL, keys, 0, ByteString.EMPTY, range -> range.setCountOnly(true));
  }

  /** Reads consecutive keys from a random one on, and expects that many pairs with the value. */
  private static Operation range(
      Values values,
      int keys,
      int pairs,
      ByteString value,
      UnaryOperator<RangeRequest.Builder> options) {
    return (store, _) ->
        _ -> {
          int first = random(values.count - keys + 1);
          RangeRequest.Builder range =
              RangeRequest.newBuilder()
                  .setKey(bytes(values.key(first)))
                  .setRangeEnd(bytes(values.key(first + keys)));
          return call(
              store.user(),
              Rpc.RANGE,
              options.apply(range).build(),
              response ->
                  response.getCount() == keys
                      && response.getKvsCount() == pairs
                      && (pairs == 0 || response.getKvs(0).getKey().equals(range.getKey()))
                      && response.getKvsList().stream()
                          .allMatch(pair -> equal(pair.getValue(), value)));
        };
  }

  static Operation status() {
    StatusRequest request = StatusRequest.getDefaultInstance();
    return (store, _) -> _ -> call(store.root(), Rpc.STATUS, request, s -> s.getDbSize() > 0);
  }

  /** The leader's hash must be that of a follower. */
  static Operation hash() {
    HashKVRequest request = HashKVRequest.getDefaultInstance();
    return (store, _) -> {
      int expected = store.follower().root().call(Rpc.HASH_KV, request).getHash();
      return _ -> call(store.root(), Rpc.HASH_KV, request, hash -> hash.getHash() == expected);
    };
  }

  static Operation snapshot() {
    long contents =
        Stream.of(Values.values()).mapToLong(values -> (long) values.count * values.bytes).sum();
    return (store, _) ->
        _ -> {
          AtomicLong bytes = new AtomicLong();
          var stream =
              store
                  .root()
                  .streamAsync(Rpc.SNAPSHOT, chunk -> bytes.addAndGet(chunk.getBlob().size()));
          stream.request(Integer.MAX_VALUE);
          stream.send(SnapshotRequest.getDefaultInstance());
          stream.halfClose();
          return stream.completion().thenRun(() -> check(bytes.get() > contents, bytes));
        };
  }

  static Operation put(Values values) {
    ByteString value = values.value();
    return (store, _) ->
        _ -> KvLoad.put(store.user(), bytes(SCRATCH + random(values.count)), value);
  }

  /** Each client compares the versions of its keys, and replaces them. */
  static Operation txn(int keys) {
    return (store, clients) -> {
      long[] versions = new long[clients];
      return client -> {
        TxnRequest.Builder txn = puts(client, keys, 0);
        for (var put : txn.getSuccessList()) {
          txn.addCompare(
              Compare.newBuilder()
                  .setKey(put.getRequestPut().getKey())
                  .setVersion(versions[client]));
        }
        versions[client]++;
        return commit(store, txn);
      };
    };
  }

  static Operation putAndDelete(int keys) {
    return (store, _) ->
        client ->
            commit(store, puts(client, keys, 0))
                .thenCompose(_ ->
                    call(
                        store.user(),
                        Rpc.DELETE_RANGE,
                        Store.deletion(SCRATCH + client + "/"),
                        response -> response.getDeleted() == keys));
  }

  static Operation grantAndRevoke(int keys) {
    return (store, _) ->
        client -> {
          EtcdClient user = store.user();
          return call(user, Rpc.LEASE_GRANT, GRANT, lease -> lease.getTTL() == GRANT.getTTL())
              .thenCompose(lease -> {
                var revoke = LeaseRevokeRequest.newBuilder().setID(lease.getID()).build();
                return commit(store, puts(client, keys, lease.getID()))
                    .thenCompose(
                        _ -> call(user, Rpc.LEASE_REVOKE, revoke, revoked -> revoked.hasHeader()));
              });
        };
  }

  /** Each client has its own lease and stream. */
  static Operation renew() {
    return (store, clients) -> {
      List<Long> leases = grant(store, clients);
      List<Exchange<LeaseKeepAliveRequest>> streams =
          leases.stream()
              .map(lease ->
                  store.open(
                      store.leader(),
                      Rpc.LEASE_KEEP_ALIVE,
                      renewed -> {
                        check(renewed.getID() == lease && renewed.getTTL() > 0, renewed);
                        return 1;
                      }))
              .toList();
      return client ->
          streams
              .get(client)
              .send(LeaseKeepAliveRequest.newBuilder().setID(leases.get(client)).build(), 1);
    };
  }

  /** Lasts from a put at the leader until every watcher at a follower has its event. */
  static Operation putToEvent(int watchers) {
    ByteString value = SMALL.value();
    PutRequest put = KvRequests.put(SCRATCH + "watched", value).build();
    return (store, _) -> {
      var stream = store.open(store.follower(), Rpc.WATCH, events -> items(events, value));
      for (int i = 0; i < watchers; i++) {
        stream.send(KvRequests.watch(SCRATCH, 0, false), 1).join();
      }
      return _ -> {
        CompletableFuture<Void> events = stream.expect(watchers);
        CompletableFuture<?> response = store.user().callAsync(Rpc.PUT, put);
        // The event may arrive before the response.
        return CompletableFuture.anyOf(events, response.thenCompose(_ -> events));
      };
    };
  }

  /** A new stream watches from the revision of the first of that many earlier puts. */
  static Operation replay(int events) {
    ByteString value = SMALL.value();
    return (store, _) -> {
      EtcdClient user = store.user();
      long first = user.call(Rpc.RANGE, TextRequests.get(SCRATCH)).getHeader().getRevision() + 1;
      KvRequests.putAll(user, events, 50, i -> KvRequests.put(SCRATCH + i, value));
      return _ -> {
        var stream = new Exchange<>(user, Rpc.WATCH, response -> items(response, value));
        return stream
            .send(KvRequests.watch(SCRATCH, first, false), 1 + events)
            .thenRun(stream::close);
      };
    };
  }

  /** The clients are spread over the members, and contend for one lock. */
  static Operation lock() {
    ByteString name = bytes(SCRATCH + "lock");
    return (store, clients) -> {
      List<Long> leases = grant(store, clients);
      return client -> {
        EtcdClient user = store.member(client).user();
        var lock = LockRequest.newBuilder().setName(name).setLease(leases.get(client)).build();
        return call(user, Rpc.LOCK, lock, held -> held.getKey().startsWith(name))
            .thenApply(held -> UnlockRequest.newBuilder().setKey(held.getKey()).build())
            .thenCompose(unlock -> call(user, Rpc.UNLOCK, unlock, freed -> freed.hasHeader()));
      };
    };
  }

  /** Does not parse the response, which would take longer than to produce it. */
  static Operation jsonRange(int keys) {
    String count = "\"count\":\"" + keys + "\"}";
    String value = base64(SMALL.value());
    Predicate<String> isCorrect =
        body ->
            body.length() > keys * value.length()
                && body.contains(value)
                && body.lastIndexOf(count) > 0;
    return (store, _) ->
        _ -> {
          int first = random(SMALL.count - keys + 1);
          byte[] range = json(SMALL.key(first), "range_end", bytes(SMALL.key(first + keys)));
          return store.post("/v3/kv/range", range, isCorrect);
        };
  }

  static Operation jsonPut(Values values) {
    return (store, clients) -> {
      List<byte[]> puts =
          IntStream.range(0, clients)
              .mapToObj(i -> json(SCRATCH + i, "value", values.value()))
              .toList();
      return client ->
          store.post("/v3/kv/put", puts.get(client), body -> body.contains("revision"));
    };
  }

  private static <Q extends Message, R extends Message> CompletableFuture<R> call(
      EtcdClient client, Rpc<Q, R> rpc, Q request, Predicate<R> isCorrect) {
    return client
        .callAsync(rpc, request)
        .thenApply(response -> {
          check(isCorrect.test(response), response);
          return response;
        });
  }

  /** Returns a transaction that writes small values to a client's own keys. */
  private static TxnRequest.Builder puts(int client, int keys, long lease) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < keys; i++) {
      txn.addSuccess(
          RequestOp.newBuilder()
              .setRequestPut(
                  KvRequests.put(SCRATCH + client + "/" + i, KvLoad.VALUE).setLease(lease)));
    }
    return txn;
  }

  private static CompletableFuture<?> commit(Store store, TxnRequest.Builder txn) {
    return call(
        store.user(),
        Rpc.TXN,
        txn.build(),
        response ->
            response.getSucceeded() && response.getResponsesCount() == txn.getSuccessCount());
  }

  private static List<Long> grant(Store store, int leases) {
    return Stream.generate(() -> store.user().call(Rpc.LEASE_GRANT, GRANT).getID())
        .limit(leases)
        .toList();
  }

  /** Counts the events, which must have the value, and the creation of a watcher. */
  private static long items(WatchResponse response, ByteString value) {
    check(
        !response.getCanceled()
            && response.getEventsList().stream()
                .allMatch(event -> equal(event.getKv().getValue(), value)),
        response);
    return response.getEventsCount() + (response.getCreated() ? 1L : 0L);
  }

  /** Unlike byte strings, buffers are compared many bytes at a time. */
  private static boolean equal(ByteString one, ByteString other) {
    return one.asReadOnlyByteBuffer().equals(other.asReadOnlyByteBuffer());
  }

  private static byte[] json(String key, String field, ByteString value) {
    return "{\"key\":\"%s\",\"%s\":\"%s\"}"
        .formatted(base64(bytes(key)), field, base64(value))
        .getBytes(StandardCharsets.US_ASCII);
  }

  private static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static int random(int bound) {
    return ThreadLocalRandom.current().nextInt(bound);
  }
}
