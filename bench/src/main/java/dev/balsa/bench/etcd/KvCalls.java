package dev.balsa.bench.etcd;

import dev.balsa.bench.memory.LoadClient;
import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.PutResponse;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RangeResponse;
import dev.balsa.server.rpc.Protos;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The calls that the load consists of. A wrong answer fails the future. */
final class KvCalls {
  static final int KEYS = 10_000;
  static final Bytes VALUE = LoadClient.value(256);

  private static final List<Bytes> KEY_BYTES =
      IntStream.range(0, KEYS).mapToObj(KvCalls::key).toList();

  private KvCalls() {}

  /** Eight digits, of which the first is 1. */
  static Bytes key(int number) {
    return Bytes.utf8(Integer.toString(10_000_000 + number));
  }

  private static Bytes randomKey() {
    return KEY_BYTES.get(ThreadLocalRandom.current().nextInt(KEYS));
  }

  static void fill(LoadClient client, int keys) {
    client.putAll(
        keys,
        100,
        i -> PutRequest.newBuilder().setKey(Protos.bytes(key(i))).setValue(Protos.bytes(VALUE)));
  }

  static CompletableFuture<?> put(LoadClient client, Bytes value) {
    return put(client, randomKey(), value, null);
  }

  static CompletableFuture<?> put(
      LoadClient client, Bytes key, Bytes value, @Nullable Duration timeout) {
    return client
        .grpc()
        .call(
            "KV/Put",
            PutRequest.newBuilder().setKey(Protos.bytes(key)).setValue(Protos.bytes(value)),
            PutResponse.getDefaultInstance(),
            timeout)
        .thenAccept(answer -> check(answer.getHeader().getRevision() > 1, answer));
  }

  static CompletableFuture<?> get(LoadClient client, boolean serializable) {
    return client
        .grpc()
        .call(
            "KV/Range",
            RangeRequest.newBuilder()
                .setKey(Protos.bytes(randomKey()))
                .setSerializable(serializable),
            RangeResponse.getDefaultInstance(),
            null)
        .thenAccept(answer -> check(!answer.getKvs(0).getValue().isEmpty(), answer));
  }

  static CompletableFuture<?> mixed(LoadClient client, int readPercent) {
    return ThreadLocalRandom.current().nextInt(100) < readPercent
        ? get(client, false)
        : put(client, VALUE);
  }

  private static void check(boolean right, Object answer) {
    if (!right) {
      throw new IllegalStateException("a wrong answer: " + answer);
    }
  }
}
