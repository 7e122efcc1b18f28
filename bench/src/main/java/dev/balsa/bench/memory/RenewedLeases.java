package dev.balsa.bench.memory;

import com.google.protobuf.ByteString;
import dev.balsa.bench.etcd.KvRequests;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.etcd.client.AsyncStream;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.LeaseGrantRequest;
import dev.balsa.etcd.rpc.LeaseKeepAliveRequest;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Grants leases with one key each and renews them three times per TTL, as etcd's Go client does.
 */
final class RenewedLeases implements Workload {
  private static final long TTL_SECONDS = 10;
  private static final long ROUND_MILLIS = TTL_SECONDS * 1000 / 3;
  private static final int MEASURED_ROUNDS = 6;
  private static final int GRANTS_OUTSTANDING = 128;

  private final int leases;
  private final AtomicLong renewed = new AtomicLong();
  private final AtomicLong expired = new AtomicLong();

  /** Leases with IDs from 1 to this value have been granted. */
  private volatile int granted;

  /** The position in the round-robin over all lease IDs. */
  private long position;

  RenewedLeases(int leases) {
    this.leases = leases;
  }

  @Override
  public long quotaBytes() {
    return (16 << 20) + 1200L * leases;
  }

  @Override
  public void run(MemberMonitor member, CaseReport report)
      throws IOException, InterruptedException {
    EtcdClient client = member.connect();
    List<AsyncStream<LeaseKeepAliveRequest>> streams =
        Stream.generate(() -> open(member)).limit(10).toList();
    report.note("leases of 10 s", leases);
    try (ScheduledExecutorService renewer = Executors.newSingleThreadScheduledExecutor()) {
      long start = System.nanoTime();
      var _ =
          renewer.scheduleWithFixedDelay(() -> renew(streams, start), 0, 10, TimeUnit.MILLISECONDS);
      LoadGenerator.sendAll(
          leases,
          GRANTS_OUTSTANDING,
          i -> {
            granted = i + 1 - GRANTS_OUTSTANDING;
            return client.callAsync(
                Rpc.LEASE_GRANT,
                LeaseGrantRequest.newBuilder().setID(i + 1L).setTTL(TTL_SECONDS).build());
          });
      granted = leases;
      KvRequests.putAll(
          client, leases, 100, i -> KvRequests.put("l/" + i, ByteString.EMPTY).setLease(i + 1L));
      measure(member, report);
      report.exactly("renewals that found no lease", expired.get(), 0);
      report.exactly("remaining keys", KvRequests.count(client, "l/"), leases);
    }
    long stopped = System.nanoTime();
    member.reportHeap(report);
    member.await("all leases expire", () -> KvRequests.count(client, "l/") == 0);
    report.atMost(
        "from the last renewal until no key is left, ms",
        MemberMonitor.millisSince(stopped),
        2000 * TTL_SECONDS);
  }

  private void measure(MemberMonitor member, CaseReport report)
      throws IOException, InterruptedException {
    long warm = renewed.get() + 2L * leases;
    member.await("the first renewals complete", () -> renewed.get() >= warm);
    long start = System.nanoTime();
    double cpuBefore = member.cpuSeconds();
    long before = renewed.get();
    member.await(
        "the measured renewals complete",
        () -> renewed.get() - before >= (long) MEASURED_ROUNDS * leases);
    long millis = MemberMonitor.millisSince(start);
    report.note("renewals per second", (renewed.get() - before) * 1000 / millis);
    report.note(
        "CPU of the member, percent of a core",
        Math.round((member.cpuSeconds() - cpuBefore) * 100_000 / millis));
  }

  private AsyncStream<LeaseKeepAliveRequest> open(MemberMonitor member) {
    AsyncStream<LeaseKeepAliveRequest> stream =
        member
            .connect()
            .streamAsync(
                Rpc.LEASE_KEEP_ALIVE,
                response -> {
                  renewed.incrementAndGet();
                  if (response.getTTL() <= 0) {
                    expired.incrementAndGet();
                  }
                });
    stream.request(Integer.MAX_VALUE);
    return stream;
  }

  private void renew(List<AsyncStream<LeaseKeepAliveRequest>> streams, long startNanos) {
    for (long due = MemberMonitor.millisSince(startNanos) * leases / ROUND_MILLIS;
        position < due;
        position++) {
      int id = (int) (position % leases) + 1;
      if (id <= granted) {
        streams.get(id % streams.size()).send(LeaseKeepAliveRequest.newBuilder().setID(id).build());
      }
    }
  }
}
