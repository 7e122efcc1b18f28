package dev.balsa.bench.etcd;

import com.google.protobuf.ByteString;
import dev.balsa.bench.framework.KvRequests;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.kv.KeyValue;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RangeResponse;
import dev.balsa.etcd.rpc.TxnRequest;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntUnaryOperator;

/**
 * The expected contents of a store. A value is derived from its key and its version, so only the
 * versions are kept. Keys are numbered in sorted order. A position is the place of a key in a
 * random order, in which writes proceed. Thread-safe.
 */
final class Dataset {
  static final String PREFIX = "/registry/";

  private static final int POOL_BYTES = 1 << 20;
  private static final int PAGE_BYTES = 1 << 20;
  private static final int PAGES_OUTSTANDING = 4;
  private static final HexFormat HEX = HexFormat.of();

  private final StoreShape shape;
  private final ByteString pool;
  private final int[] numbers;
  private final AtomicIntegerArray versions;

  Dataset(StoreShape shape) {
    this.shape = shape;
    pool = KvRequests.value(POOL_BYTES + shape.valueBytes());
    versions = new AtomicIntegerArray(shape.keys());
    numbers = new int[shape.keys()];
    SplittableRandom random = new SplittableRandom(0);
    for (int i = 0; i < numbers.length; i++) {
      int other = random.nextInt(i + 1);
      numbers[i] = numbers[other];
      numbers[other] = i;
    }
  }

  private Dataset(Dataset original) {
    shape = original.shape;
    pool = original.pool;
    numbers = original.numbers;
    versions = new AtomicIntegerArray(shape.keys());
    for (int number = 0; number < shape.keys(); number++) {
      versions.set(number, original.versions.get(number));
    }
  }

  /** Returns the current contents, which later writes do not change. */
  Dataset copy() {
    return new Dataset(this);
  }

  /** Returns a key of 48 bytes. Its random suffix keeps prefix compression from removing it. */
  static ByteString key(int number) {
    SplittableRandom random = new SplittableRandom(number);
    return ByteString.copyFromUtf8(
        PREFIX
            + HEX.toHexDigits(number)
            + "/"
            + HEX.toHexDigits(random.nextLong())
            + HEX.toHexDigits(random.nextLong(), 13));
  }

  private ByteString value(int number, int version) {
    long id = (long) number << 32 | version;
    int offset = new SplittableRandom(id).nextInt(POOL_BYTES);
    return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(0, id))
        .concat(pool.substring(offset, offset + shape.valueBytes() - Long.BYTES));
  }

  /** Returns the put of the next version at a position. The caller must make sure it succeeds. */
  PutRequest nextPut(int position) {
    int number = numbers[position];
    return PutRequest.newBuilder()
        .setKey(key(number))
        .setValue(value(number, versions.incrementAndGet(number)))
        .build();
  }

  /**
   * Sends one request that writes distinct keys: a put, or a transaction if there are several.
   *
   * @param position maps each index from {@code from} to {@code to - 1} to a position
   */
  CompletableFuture<?> write(EtcdClient client, int from, int to, IntUnaryOperator position) {
    if (to - from == 1) {
      return client.callAsync(Rpc.PUT, nextPut(position.applyAsInt(from)));
    }
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = from; i < to; i++) {
      txn.addSuccessBuilder().setRequestPut(nextPut(position.applyAsInt(i)));
    }
    return client.callAsync(Rpc.TXN, txn.build());
  }

  /** Reads consecutive keys. The future fails if the response is not the expected one. */
  CompletableFuture<?> read(EtcdClient client, int first, int count) {
    RangeRequest.Builder range = RangeRequest.newBuilder().setKey(key(first));
    if (count > 1) {
      range.setRangeEnd(key(first + count));
    }
    return client
        .callAsync(Rpc.RANGE, range.build())
        .thenAccept(response -> check(first, count, response));
  }

  /**
   * Reads consecutive keys as Kubernetes does: every page has the same revision and range end.
   *
   * @throws IllegalStateException if a page differs from these contents
   */
  void list(EtcdClient client, long revision, int first, int count, int pageKeys) {
    RangeRequest.Builder range =
        RangeRequest.newBuilder()
            .setKey(key(first))
            .setRangeEnd(key(first + count))
            .setRevision(revision)
            .setLimit(pageKeys);
    for (int done = 0; done < count; done += pageKeys) {
      RangeResponse page = client.callAsync(Rpc.RANGE, range.build(), null).join();
      check(first + done, Math.min(pageKeys, count - done), count - done, page);
      range.setKey(page.getKvsList().getLast().getKey().concat(ByteString.copyFromUtf8("\0")));
    }
  }

  /** Throws {@link IllegalStateException} unless the response has exactly the given keys. */
  void check(int first, int count, RangeResponse response) {
    check(first, count, count, response);
  }

  private void check(int first, int count, int total, RangeResponse response) {
    if (response.getKvsCount() != count || response.getCount() != total) {
      throw new IllegalStateException(
          "expected %d keys from %s on, but received %d with a count of %d"
              .formatted(
                  count, key(first).toStringUtf8(), response.getKvsCount(), response.getCount()));
    }
    for (int number = first; number < first + count; number++) {
      KeyValue pair = response.getKvs(number - first);
      int version = versions.get(number);
      // Unlike ByteString, a buffer compares many bytes at a time.
      ByteBuffer expected = ByteBuffer.wrap(value(number, version).toByteArray());
      boolean sameValue = expected.equals(pair.getValue().asReadOnlyByteBuffer());
      if (!pair.getKey().equals(key(number)) || pair.getVersion() != version || !sameValue) {
        throw new IllegalStateException(
            "expected version %d of %s, but received version %d of %s with %s value"
                .formatted(
                    version,
                    key(number).toStringUtf8(),
                    pair.getVersion(),
                    pair.getKey().toStringUtf8(),
                    sameValue ? "the expected" : "another"));
      }
    }
  }

  /** Throws {@link IllegalStateException} unless the store has the expected number of keys. */
  void checkCount(EtcdClient client) {
    long found = KvRequests.count(client, PREFIX);
    if (found != shape.keys()) {
      throw new IllegalStateException("the store has " + found + " of " + shape.keys() + " keys");
    }
  }

  /** Reads every key, and throws if a key, version or value differs. */
  void verify(EtcdClient client) {
    checkCount(client);
    int page = Math.min(1000, PAGE_BYTES / shape.valueBytes());
    LoadGenerator.sendAll(
        Math.ceilDiv(shape.keys(), page),
        PAGES_OUTSTANDING,
        i -> read(client, i * page, Math.min(page, shape.keys() - i * page)));
  }
}
