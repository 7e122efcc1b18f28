package dev.balsa.bench.memory;

import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.LeaseGrantRequest;
import dev.balsa.etcd.rpc.LeaseGrantResponse;
import dev.balsa.etcd.rpc.LeaseKeepAliveRequest;
import dev.balsa.etcd.rpc.LeaseKeepAliveResponse;
import dev.balsa.server.client.AsyncGrpcClient;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Leases with a key each. They are renewed three times in their time to live, as Go's client does.
 */
final class RenewedLeases implements Workload {
  private static final long TTL_SECONDS = 10;
  private static final long ROUND_MILLIS = TTL_SECONDS * 1000 / 3;
  private static final int MEASURED_ROUNDS = 6;
  private static final int GRANTS_OUTSTANDING = 128;

  private final int leases;
  private final AtomicLong answered = new AtomicLong();
  private final AtomicLong expired = new AtomicLong();

  /** The leases from 1 up to this id exist. */
  private volatile int granted;

  /** Counts the steps through all ids, round after round. */
  private long position;

  RenewedLeases(int leases) {
    this.leases = leases;
  }

  @Override
  public long quotaBytes() {
    return (16 << 20) + 1200L * leases;
  }

  @Override
  public void run(MeasuredMember member, CaseReport report) throws IOException {
    LoadClient client = member.connect();
    List<AsyncGrpcClient.OpenCall> streams = Stream.generate(() -> open(member)).limit(10).toList();
    report.note("leases of 10 s", leases);
    try (ScheduledExecutorService renewer = Executors.newSingleThreadScheduledExecutor()) {
      long start = System.nanoTime();
      var _ =
          renewer.scheduleWithFixedDelay(() -> renew(streams, start), 0, 10, TimeUnit.MILLISECONDS);
      LoadClient.pipeline(
          leases,
          GRANTS_OUTSTANDING,
          i -> {
            granted = i + 1 - GRANTS_OUTSTANDING;
            return client
                .grpc()
                .call(
                    "Lease/LeaseGrant",
                    LeaseGrantRequest.newBuilder().setID(i + 1L).setTTL(TTL_SECONDS),
                    LeaseGrantResponse.getDefaultInstance());
          });
      granted = leases;
      client.putAll(leases, 100, i -> LoadClient.put("l/" + i, Bytes.EMPTY).setLease(i + 1L));
      measure(member, report);
      report.exactly("renewals that found no lease", expired.get(), 0);
      report.exactly("keys that are still there", client.count("l/"), leases);
    }
    long stopped = System.nanoTime();
    member.reportHeap(report);
    member.await("the end of all leases", () -> client.count("l/") == 0);
    report.atMost(
        "from the last renewal until no key is left, ms",
        LoadClient.millisSince(stopped),
        2000 * TTL_SECONDS);
  }

  private void measure(MeasuredMember member, CaseReport report) {
    long warm = answered.get() + 2L * leases;
    member.await("the first renewals", () -> answered.get() >= warm);
    long start = System.nanoTime();
    long cpuBefore = member.cpuMillis();
    long before = answered.get();
    member.await("the renewals", () -> answered.get() - before >= (long) MEASURED_ROUNDS * leases);
    long millis = LoadClient.millisSince(start);
    report.note("renewals a second", (answered.get() - before) * 1000 / millis);
    report.note(
        "CPU of the member, percent of a core", (member.cpuMillis() - cpuBefore) * 100 / millis);
  }

  private AsyncGrpcClient.OpenCall open(MeasuredMember member) {
    AsyncGrpcClient.OpenCall stream =
        member
            .connect()
            .grpc()
            .open(
                "Lease/LeaseKeepAlive",
                LeaseKeepAliveResponse.getDefaultInstance(),
                response -> {
                  answered.incrementAndGet();
                  if (response.getTTL() <= 0) {
                    expired.incrementAndGet();
                  }
                });
    stream.request(Integer.MAX_VALUE);
    return stream;
  }

  private void renew(List<AsyncGrpcClient.OpenCall> streams, long startNanos) {
    for (long due = LoadClient.millisSince(startNanos) * leases / ROUND_MILLIS;
        position < due;
        position++) {
      int id = (int) (position % leases) + 1;
      if (id <= granted) {
        streams.get(id % streams.size()).send(LeaseKeepAliveRequest.newBuilder().setID(id).build());
      }
    }
  }
}
