package dev.balsa.bench.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.bench.memory.LoadClient;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.PutResponse;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RangeResponse;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** The calls that the load consists of. A wrong answer fails the future. */
final class KvCalls {
  static final int KEYS = 10_000;
  static final ByteString VALUE = LoadClient.value(256);

  private static final List<ByteString> KEY_BYTES =
      IntStream.range(0, KEYS).mapToObj(KvCalls::key).toList();
  private static final MethodDescriptor<Message, PutResponse> PUT =
      LoadClient.unary("KV/Put", PutResponse.getDefaultInstance());
  private static final MethodDescriptor<Message, RangeResponse> RANGE =
      LoadClient.unary("KV/Range", RangeResponse.getDefaultInstance());

  private KvCalls() {}

  /** Eight digits, of which the first is 1. */
  static ByteString key(int number) {
    return ByteString.copyFromUtf8(Integer.toString(10_000_000 + number));
  }

  private static ByteString randomKey() {
    return KEY_BYTES.get(ThreadLocalRandom.current().nextInt(KEYS));
  }

  static void fill(LoadClient client, int keys) {
    client.putAll(keys, 100, i -> PutRequest.newBuilder().setKey(key(i)).setValue(VALUE));
  }

  static CompletableFuture<?> put(LoadClient client, ByteString value) {
    return put(client, randomKey(), value, CallOptions.DEFAULT);
  }

  static CompletableFuture<?> put(
      LoadClient client, ByteString key, ByteString value, CallOptions options) {
    return client
        .call(PUT, PutRequest.newBuilder().setKey(key).setValue(value).build(), options)
        .thenAccept(answer -> check(answer.getHeader().getRevision() > 1, answer));
  }

  static CompletableFuture<?> get(LoadClient client, boolean serializable) {
    return client
        .call(
            RANGE,
            RangeRequest.newBuilder().setKey(randomKey()).setSerializable(serializable).build(),
            CallOptions.DEFAULT)
        .thenAccept(answer -> check(!answer.getKvs(0).getValue().isEmpty(), answer));
  }

  static CompletableFuture<?> mixed(LoadClient client, int readPercent) {
    return ThreadLocalRandom.current().nextInt(100) < readPercent
        ? get(client, false)
        : put(client, VALUE);
  }

  private static void check(boolean right, Message answer) {
    if (!right) {
      throw new IllegalStateException("a wrong answer: " + answer);
    }
  }
}
