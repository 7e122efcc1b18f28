package dev.balsa.bench.framework;

import com.google.protobuf.ByteString;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.CompactionRequest;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.faults.workload.TextRequests;
import java.util.Random;
import java.util.function.IntFunction;

/** Builds and sends the KV requests with which benchmarks fill and check a store. */
public final class KvRequests {
  private KvRequests() {}

  /** Returns an incompressible value. */
  public static ByteString value(int bytes) {
    byte[] value = new byte[bytes];
    new Random(bytes).nextBytes(value);
    return ByteString.copyFrom(value);
  }

  /** Returns a request that writes a key. */
  public static PutRequest.Builder put(String key, ByteString value) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value);
  }

  /** Returns a request that watches a prefix from a revision on, or from now on if that is 0. */
  public static WatchRequest watch(String prefix, long revision, boolean previousValues) {
    RangeRequest.Builder keys = TextRequests.prefix(prefix);
    WatchRequest.Builder request = WatchRequest.newBuilder();
    request
        .getCreateRequestBuilder()
        .setKey(keys.getKey())
        .setRangeEnd(keys.getRangeEnd())
        .setStartRevision(revision)
        .setPrevKv(previousValues);
    return request.build();
  }

  /** Counts the keys with a prefix. */
  public static long count(EtcdClient client, String prefix) {
    return client
        .call(Rpc.RANGE, TextRequests.prefix(prefix).setCountOnly(true).build())
        .getCount();
  }

  /** Discards all history, and waits until the member has done so. */
  public static void compact(EtcdClient client) {
    // A new revision, since the latest one may have been compacted already.
    long revision =
        client.call(Rpc.PUT, put("compact", value(1)).build()).getHeader().getRevision();
    client.call(
        Rpc.COMPACT,
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  /**
   * Sends the puts numbered 0 to {@code count - 1}, in transactions of {@code batch} puts.
   *
   * @throws CompletionException if a transaction fails
   */
  public static void putAll(
      EtcdClient client, int count, int batch, IntFunction<PutRequest.Builder> put) {
    LoadGenerator.sendAll(
        Math.ceilDiv(count, batch),
        8,
        number -> {
          TxnRequest.Builder txn = TxnRequest.newBuilder();
          for (int i = number * batch; i < Math.min(count, (number + 1) * batch); i++) {
            txn.addSuccessBuilder().setRequestPut(put.apply(i));
          }
          return client.callAsync(Rpc.TXN, txn.build());
        });
  }
}
