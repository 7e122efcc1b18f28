package dev.balsa.lab.faults;

import dev.balsa.core.Bytes;
import dev.balsa.etcd.lock.LockRequest;
import dev.balsa.etcd.lock.LockResponse;
import dev.balsa.etcd.lock.UnlockRequest;
import dev.balsa.etcd.lock.UnlockResponse;
import dev.balsa.etcd.rpc.LeaseGrantRequest;
import dev.balsa.etcd.rpc.LeaseGrantResponse;
import dev.balsa.etcd.rpc.LeaseKeepAliveRequest;
import dev.balsa.etcd.rpc.LeaseKeepAliveResponse;
import dev.balsa.etcd.rpc.PutResponse;
import dev.balsa.lab.faults.Observations.LockHold;
import dev.balsa.server.client.GrpcClient;
import dev.balsa.server.rpc.Protos;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/** Uses leases, for a key or for a lock, and then lets them expire. For one thread. */
final class LeaseClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final RandomGenerator random;
  private final Observations seen;
  private long lease;
  private long promisedNanos;
  private int renewalsLeft;

  LeaseClient(RandomGenerator random, Observations seen) {
    this.random = random;
    this.seen = seen;
  }

  /** Renews the lease of a key, or abandons it and writes a key with a new lease. */
  void keepKey(GrpcClient member) {
    if (renewalsLeft == 0) {
      grant(member);
      member.call(
          "etcdserverpb.KV/Put",
          RegisterClient.putRequest(key(), key()).setLease(lease).build(),
          PutResponse.getDefaultInstance(),
          TIMEOUT);
      renewalsLeft = random.nextInt(12);
    } else {
      renewalsLeft--;
      renew(member);
    }
    seen.promisedNanos.put(key(), promisedNanos);
  }

  /** Takes the lock and holds it for a moment, or sometimes until its lease ends. */
  void lock(GrpcClient member) {
    grant(member);
    LockRequest request =
        LockRequest.newBuilder().setName(Protos.bytes(Bytes.utf8("lock"))).setLease(lease).build();
    var key =
        member
            .call(
                "v3lockpb.Lock/Lock",
                request,
                LockResponse.getDefaultInstance(),
                Duration.ofSeconds(5))
            .getKey();
    long from = System.nanoTime();
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(20, 100)));
    boolean unlocks = random.nextInt(40) > 0;
    long to = unlocks ? Math.min(promisedNanos, System.nanoTime()) : promisedNanos;
    if (from < to) {
      seen.holds.add(new LockHold(key.toStringUtf8(), from, to));
    }
    if (unlocks) {
      member.call(
          "v3lockpb.Lock/Unlock",
          UnlockRequest.newBuilder().setKey(key).build(),
          UnlockResponse.getDefaultInstance(),
          TIMEOUT);
    }
  }

  private String key() {
    return "lease/" + Long.toHexString(lease);
  }

  private void grant(GrpcClient member) {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(random.nextInt(2, 5)).build();
    long sent = System.nanoTime();
    LeaseGrantResponse answer =
        member.call(
            "etcdserverpb.Lease/LeaseGrant",
            request,
            LeaseGrantResponse.getDefaultInstance(),
            TIMEOUT);
    lease = answer.getID();
    promisedNanos = sent + TimeUnit.SECONDS.toNanos(answer.getTTL());
  }

  private void renew(GrpcClient member) {
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    long sent = System.nanoTime();
    long ttlSeconds =
        member
            .call(
                "etcdserverpb.Lease/LeaseKeepAlive",
                request,
                LeaseKeepAliveResponse.getDefaultInstance(),
                TIMEOUT)
            .getTTL();
    if (ttlSeconds > 0) {
      promisedNanos = sent + TimeUnit.SECONDS.toNanos(ttlSeconds);
    } else {
      seen.gone(key(), System.nanoTime());
      renewalsLeft = 0;
    }
  }
}
