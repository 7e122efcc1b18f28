package dev.balsa.lab.faults;

import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.Compare;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.PutResponse;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RangeResponse;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.etcd.rpc.TxnResponse;
import dev.balsa.lab.faults.Observations.Write;
import dev.balsa.server.client.GrpcClient;
import dev.balsa.server.rpc.Protos;
import dev.balsa.simulator.history.Operation;
import dev.balsa.simulator.history.Register;
import dev.balsa.simulator.history.Register.Action;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Reads, writes, and compares and sets a few keys that other clients use, too. For one thread. */
final class RegisterClient {
  private static final int KEYS = 3;

  /**
   * The checker's memory grows with the square of the operations on one key, so the keys change.
   */
  private static final long KEY_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final int id;
  private final RandomGenerator random;
  private final Observations seen;
  private final Map<String, String> lastValues = new HashMap<>();
  private long count;

  RegisterClient(int id, RandomGenerator random, Observations seen) {
    this.id = id;
    this.random = random;
    this.seen = seen;
  }

  /** Makes one call and records it, also if it throws. */
  void step(GrpcClient member) {
    String key = "register/" + System.nanoTime() / KEY_NANOS + "/" + random.nextInt(KEYS);
    String value = id + "." + count++;
    // Short calls end during a fault; long ones reach the member's own handling of it.
    Duration timeout = Duration.ofMillis(random.nextInt(4) == 0 ? 8000 : 500);
    switch (random.nextInt(3)) {
      case 0 -> get(member, key, timeout);
      case 1 -> put(member, key, value, timeout);
      default -> compareAndSet(member, key, value, timeout);
    }
  }

  static RangeResponse range(GrpcClient member, String key, Duration timeout) {
    RangeRequest request = RangeRequest.newBuilder().setKey(Protos.bytes(Bytes.utf8(key))).build();
    return member.call(
        "etcdserverpb.KV/Range", request, RangeResponse.getDefaultInstance(), timeout);
  }

  static PutRequest.Builder putRequest(String key, String value) {
    return PutRequest.newBuilder()
        .setKey(Protos.bytes(Bytes.utf8(key)))
        .setValue(Protos.bytes(Bytes.utf8(value)));
  }

  private void get(GrpcClient member, String key, Duration timeout) {
    long invoked = System.nanoTime();
    RangeResponse answer = range(member, key, timeout);
    String value =
        answer.getKvsCount() == 0 ? Register.ABSENT : answer.getKvs(0).getValue().toStringUtf8();
    seen.operations.add(
        new Operation<>(id, key, invoked, System.nanoTime(), new Action.Read(value)));
    lastValues.put(key, value);
  }

  private void put(GrpcClient member, String key, String value, Duration timeout) {
    long invoked = System.nanoTime();
    long revision = Write.UNANSWERED;
    try {
      PutResponse answer =
          member.call(
              "etcdserverpb.KV/Put",
              putRequest(key, value).build(),
              PutResponse.getDefaultInstance(),
              timeout);
      revision = answer.getHeader().getRevision();
      lastValues.put(key, value);
    } finally {
      record(new Write(List.of(key), value, revision), invoked, new Action.Write(value));
    }
  }

  /** The transaction writes a second key, so that half of it would show. */
  private void compareAndSet(GrpcClient member, String key, String value, Duration timeout) {
    String expected = lastValues.getOrDefault(key, Register.ABSENT);
    List<String> keys = List.of(key, key + "/copy");
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    Compare.Builder compare = txn.addCompareBuilder().setKey(Protos.bytes(Bytes.utf8(key)));
    if (expected.equals(Register.ABSENT)) {
      compare.setTarget(Compare.CompareTarget.VERSION).setVersion(0);
    } else {
      compare.setTarget(Compare.CompareTarget.VALUE).setValue(Protos.bytes(Bytes.utf8(expected)));
    }
    keys.forEach(each -> txn.addSuccessBuilder().setRequestPut(putRequest(each, value)));
    long invoked = System.nanoTime();
    long revision = Write.UNANSWERED;
    try {
      TxnResponse answer =
          member.call(
              "etcdserverpb.KV/Txn", txn.build(), TxnResponse.getDefaultInstance(), timeout);
      revision = answer.getSucceeded() ? answer.getHeader().getRevision() : Write.REFUSED;
    } finally {
      record(
          new Write(keys, value, revision),
          invoked,
          new Action.CompareAndSet(expected, value, revision > 0));
    }
  }

  private void record(Write write, long invoked, Action action) {
    long returned = write.revision() == Write.UNANSWERED ? Operation.NEVER : System.nanoTime();
    seen.operations.add(new Operation<>(id, write.keys().getFirst(), invoked, returned, action));
    seen.writes.add(write);
  }
}
