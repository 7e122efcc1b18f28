package dev.balsa.bench.memory;

import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RangeResponse;
import dev.balsa.etcd.rpc.StatusRequest;
import dev.balsa.etcd.rpc.StatusResponse;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.etcd.rpc.TxnResponse;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.server.client.AsyncGrpcClient;
import dev.balsa.server.rpc.Protos;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * Fills and reads a store over one connection. A failed call throws a {@link CompletionException}.
 */
public final class LoadClient implements AutoCloseable {
  static final long TIMEOUT_MILLIS = 120_000;

  private final AsyncGrpcClient grpc;

  public LoadClient(InetSocketAddress address) {
    grpc = new AsyncGrpcClient(address);
  }

  public AsyncGrpcClient grpc() {
    return grpc;
  }

  RangeResponse range(RangeRequest.Builder request) {
    return grpc.call("KV/Range", request, RangeResponse.getDefaultInstance()).join();
  }

  public long count(String prefix) {
    return range(prefix(prefix).setCountOnly(true)).getCount();
  }

  public StatusResponse status() {
    return grpc.call(
            "Maintenance/Status", StatusRequest.newBuilder(), StatusResponse.getDefaultInstance())
        .join();
  }

  /** Writes the puts with the numbers from 0, in transactions of {@code batch} puts. */
  public void putAll(int count, int batch, IntFunction<PutRequest.Builder> put) {
    pipeline(
        Math.ceilDiv(count, batch),
        8,
        number -> {
          TxnRequest.Builder txn = TxnRequest.newBuilder();
          for (int i = number * batch; i < Math.min(count, (number + 1) * batch); i++) {
            txn.addSuccessBuilder().setRequestPut(put.apply(i));
          }
          return grpc.call("KV/Txn", txn, TxnResponse.getDefaultInstance());
        });
  }

  /** Makes numbered calls, some at a time. Also after a failure no call is still under way. */
  static void pipeline(int count, int outstanding, IntFunction<CompletableFuture<?>> call) {
    Deque<CompletableFuture<?>> open = new ArrayDeque<>();
    try {
      for (int i = 0; i < count; i++) {
        if (open.size() == outstanding) {
          open.remove().join();
        }
        open.add(call.apply(i));
      }
    } finally {
      CompletableFuture.allOf(open.toArray(CompletableFuture<?>[]::new)).join();
    }
  }

  static PutRequest.Builder put(String key, Bytes value) {
    return PutRequest.newBuilder()
        .setKey(Protos.bytes(Bytes.utf8(key)))
        .setValue(Protos.bytes(value));
  }

  static RangeRequest.Builder prefix(String prefix) {
    return RangeRequest.newBuilder()
        .setKey(Protos.bytes(Bytes.utf8(prefix)))
        .setRangeEnd(Protos.bytes(KeyRange.prefixEnd(Bytes.utf8(prefix))));
  }

  public static Bytes value(int bytes) {
    byte[] value = new byte[bytes];
    new Random(bytes).nextBytes(value);
    return Bytes.wrap(value);
  }

  public static long millisSince(long startNanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
  }

  @Override
  public void close() {
    grpc.close();
  }
}
