package dev.balsa.bench.memory;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RangeResponse;
import dev.balsa.etcd.rpc.StatusRequest;
import dev.balsa.etcd.rpc.StatusResponse;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.etcd.rpc.TxnResponse;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.server.client.GrpcClient;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * One gRPC connection with many calls under way. A failed call throws a {@link
 * CompletionException}.
 */
public final class LoadClient implements AutoCloseable {
  static final long TIMEOUT_MILLIS = 120_000;

  /** A call that delivers only as many messages as {@link ClientCall#request} has asked for. */
  public record OpenCall(ClientCall<Message, ?> call, CompletableFuture<Status> end) {}

  private final ManagedChannel channel;

  public LoadClient(InetSocketAddress address) {
    channel =
        NettyChannelBuilder.forAddress(address)
            .usePlaintext()
            .directExecutor()
            .disableRetry()
            .flowControlWindow(1 << 20)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  /** Starts a call of a method such as "Watch/Watch". The receiver runs on a network thread. */
  public <R extends Message> OpenCall open(String method, R response, Consumer<R> receiver) {
    return open(
        channel.newCall(
            GrpcClient.describe("etcdserverpb." + method, response), CallOptions.DEFAULT),
        receiver);
  }

  private static <R> OpenCall open(ClientCall<Message, R> call, Consumer<R> receiver) {
    CompletableFuture<Status> end = new CompletableFuture<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(R message) {
            receiver.accept(message);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            if (status.isOk()) {
              end.complete(status);
            } else {
              end.completeExceptionally(status.asRuntimeException());
            }
          }
        },
        new Metadata());
    return new OpenCall(call, end);
  }

  <R extends Message> CompletableFuture<R> call(
      String method, Message.Builder request, R response) {
    return call(unary(method, response), request.build(), CallOptions.DEFAULT)
        .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  public <R> CompletableFuture<R> call(
      MethodDescriptor<Message, R> method, Message request, CallOptions options) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    OpenCall open = open(channel.newCall(method, options), answer::complete);
    open.call.request(1);
    open.call.sendMessage(request);
    open.call.halfClose();
    return open.end.thenCompose(_ -> answer);
  }

  /** Describes a method such as "KV/Put", so that each call of it leaves in one write. */
  public static <R extends Message> MethodDescriptor<Message, R> unary(String method, R response) {
    return GrpcClient.describe("etcdserverpb." + method, response).toBuilder()
        .setType(MethodDescriptor.MethodType.UNARY)
        .build();
  }

  RangeResponse range(RangeRequest.Builder request) {
    return call("KV/Range", request, RangeResponse.getDefaultInstance()).join();
  }

  public long count(String prefix) {
    return range(prefix(prefix).setCountOnly(true)).getCount();
  }

  public StatusResponse status() {
    return call(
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
          return call("KV/Txn", txn, TxnResponse.getDefaultInstance());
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

  static PutRequest.Builder put(String key, ByteString value) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value);
  }

  static RangeRequest.Builder prefix(String prefix) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix))
        .setRangeEnd(ByteString.copyFrom(KeyRange.prefixEnd(Bytes.utf8(prefix)).toArray()));
  }

  public static ByteString value(int bytes) {
    byte[] value = new byte[bytes];
    new Random(bytes).nextBytes(value);
    return ByteString.copyFrom(value);
  }

  public static long millisSince(long startNanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
