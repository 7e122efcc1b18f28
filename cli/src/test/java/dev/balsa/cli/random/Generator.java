package dev.balsa.cli.random;

import com.google.protobuf.ByteString;
import dev.balsa.etcd.kv.KeyValue;
import dev.balsa.etcd.rpc.Compare;
import dev.balsa.etcd.rpc.DeleteRangeRequest;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.faults.workload.TextRequests;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/**
 * Generates the legal requests of one step. Keys are spread evenly below {@link #PREFIX}, and the
 * length of a value determines its bytes, so that every reader can verify it. Not thread-safe.
 */
final class Generator {
  static final String PREFIX = "random/";

  /** The default of {@code --max-txn-ops}. */
  static final int MAX_OPERATIONS = 128;

  /** Bounds the protobuf framing and the small fields of one operation in a transaction. */
  private static final int OPERATION_OVERHEAD_BYTES = 128;

  private static final int VALUE_OFFSETS = 251;
  private static final ByteString NOISE = noise();

  private final RandomGenerator random;
  private final Phase phase;
  private final AtomicInteger createdKeys;
  private final long lease;

  /**
   * Creates a generator.
   *
   * @param createdKeys counts the keys of the phases that fill the store
   * @param lease the lease of all puts, or 0
   */
  Generator(RandomGenerator random, Phase phase, AtomicInteger createdKeys, long lease) {
    this.random = random;
    this.phase = phase;
    this.createdKeys = createdKeys;
    this.lease = lease;
  }

  private static ByteString noise() {
    byte[] bytes = new byte[Phase.MAX_PAYLOAD_BYTES + VALUE_OFFSETS];
    new SplittableRandom(0).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static ByteString value(int length) {
    int offset = length % VALUE_OFFSETS;
    return NOISE.substring(offset, offset + length);
  }

  /**
   * Checks a pair that a member returned.
   *
   * @throws IllegalStateException if no client wrote its value
   */
  static void verify(KeyValue pair) {
    int length = pair.getValue().size();
    if (length > Phase.MAX_PAYLOAD_BYTES || !pair.getValue().equals(value(length))) {
      throw new IllegalStateException("a member returned a value that was never written");
    }
  }

  /** Returns a read of the keys whose hash starts with the given hexadecimal digits. */
  static RangeRequest.Builder prefix(String digits) {
    return TextRequests.prefix(PREFIX + digits);
  }

  private static String hash(int index) {
    return Integer.toHexString(index * 0x9E3779B1);
  }

  private int firstIndex(int count) {
    return phase.fills() ? createdKeys.getAndAdd(count) : random.nextInt(phase.keys());
  }

  private PutRequest.Builder put(int index) {
    ByteString name = ByteString.copyFromUtf8(PREFIX + hash(index) + "/");
    ByteString key = name.concat(NOISE.substring(0, phase.keyBytes() - name.size()));
    int length = phase.valueBytes() == Phase.MIXED ? Phase.size(random) : phase.valueBytes();
    return PutRequest.newBuilder()
        .setKey(key)
        .setValue(value(Math.min(length, Phase.MAX_PAYLOAD_BYTES - key.size())))
        .setLease(lease)
        .setPrevKv(random.nextInt(4) == 0);
  }

  PutRequest put() {
    return put(firstIndex(1)).build();
  }

  /** Returns as many puts of distinct keys as one transaction holds, and at least one. */
  TxnRequest.Builder puts(int max, int maxBytes) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    int count = phase.fills() ? max : Math.min(max, phase.keys());
    int first = firstIndex(count);
    int bytes = 0;
    for (int i = 0; i < count; i++) {
      PutRequest.Builder put = put(phase.fills() ? first + i : (first + i) % phase.keys());
      bytes += put.getKey().size() + put.getValue().size() + OPERATION_OVERHEAD_BYTES;
      if (i > 0 && bytes > maxBytes) {
        break;
      }
      txn.addSuccessBuilder().setRequestPut(put);
    }
    return txn;
  }

  /** Returns a read of all keys, a sixteenth of them, and so on. Small ranges are not empty. */
  RangeRequest.Builder keys() {
    String hash = hash(random.nextInt(phase.fills() ? createdKeys.get() + 1 : phase.keys()));
    return prefix(hash.substring(0, Math.min(hash.length(), random.nextInt(4))));
  }

  RangeRequest.Builder range() {
    return keys()
        .setLimit(random.nextBoolean() ? 0 : Phase.logUniform(random, 100_000))
        .setKeysOnly(random.nextInt(4) == 0)
        .setCountOnly(random.nextInt(8) == 0);
  }

  RangeRequest.Builder sortedRange() {
    return range()
        .setSortTargetValue(random.nextInt(RangeRequest.SortTarget.VALUE_VALUE + 1))
        .setSortOrder(
            random.nextBoolean() ? RangeRequest.SortOrder.ASCEND : RangeRequest.SortOrder.DESCEND);
  }

  DeleteRangeRequest deleteRange() {
    RangeRequest.Builder keys = keys();
    return DeleteRangeRequest.newBuilder()
        .setKey(keys.getKey())
        .setRangeEnd(keys.getRangeEnd())
        .setPrevKv(random.nextBoolean())
        .build();
  }

  /** Returns a transaction that compares ranges, and then reads and either puts or deletes. */
  TxnRequest txn() {
    int third = MAX_OPERATIONS / 3;
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    // A transaction may not put a key in a range that it deletes.
    TxnRequest puts = puts(Phase.logUniform(random, third), Phase.MAX_PAYLOAD_BYTES / 2).build();
    if (random.nextBoolean() && puts.getSerializedSize() <= Phase.MAX_PAYLOAD_BYTES / 2) {
      txn.addAllSuccess(puts.getSuccessList());
    } else if (random.nextBoolean()) {
      txn.addSuccessBuilder().setRequestDeleteRange(deleteRange());
    }
    for (int count = Phase.logUniform(random, third); count > 0; count--) {
      txn.addSuccessBuilder().setRequestRange(random.nextBoolean() ? range() : sortedRange());
    }
    txn.addFailureBuilder().setRequestRange(range());
    for (int count = Phase.logUniform(random, third) - 1; count > 0; count--) {
      RangeRequest.Builder keys = keys();
      txn.addCompareBuilder()
          .setKey(keys.getKey())
          .setRangeEnd(keys.getRangeEnd())
          .setTarget(Compare.CompareTarget.VERSION)
          .setResult(Compare.CompareResult.LESS)
          .setVersion(Phase.logUniform(random, 1_000_000));
    }
    if (random.nextInt(4) > 0) {
      return txn.build();
    }
    TxnRequest.Builder outer = TxnRequest.newBuilder();
    outer.addSuccessBuilder().setRequestTxn(txn);
    return outer.build();
  }

  /** Returns a revision from 1 to {@code current}, mostly a recent one. */
  long pastRevision(long current) {
    return Math.max(1, current + 1 - Phase.logUniform(random, 10_000));
  }

  WatchRequest watch(long startRevision) {
    RangeRequest.Builder keys = keys();
    WatchRequest.Builder request = WatchRequest.newBuilder();
    request
        .getCreateRequestBuilder()
        .setKey(keys.getKey())
        .setRangeEnd(keys.getRangeEnd())
        .setStartRevision(startRevision)
        .setPrevKv(random.nextBoolean())
        .setFragment(random.nextBoolean())
        .setProgressNotify(random.nextBoolean());
    return request.build();
  }
}
