package dev.balsa.bench.memory;

import dev.balsa.bench.etcd.Connections;
import dev.balsa.bench.etcd.KvRequests;
import dev.balsa.bench.framework.ProcessUsage;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.StatusRequest;
import dev.balsa.etcd.rpc.StatusResponse;
import dev.balsa.faults.LocalCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reports the memory use and health of a single member, which it probes ten times per second. */
final class MemberMonitor implements AutoCloseable {
  /** The allowance for code, threads, the collector's tables and network buffers. */
  private static final long OFF_HEAP_MIB = 768;

  /** The allowance for the heap outside the store: cached entries, streams, new garbage. */
  private static final long BASE_HEAP_MIB = 256;

  private static final Pattern USED_HEAP = Pattern.compile("garbage-first heap .* used (\\d+)K");

  private final LocalCluster cluster;
  private final ProcessHandle process;
  private final Connections connections;
  private final EtcdClient client;
  private final ScheduledExecutorService prober = Executors.newSingleThreadScheduledExecutor();
  private final AtomicLong failedReads = new AtomicLong();
  private final AtomicLong slowestReadMillis = new AtomicLong();

  MemberMonitor(LocalCluster cluster) throws IOException {
    this.cluster = cluster;
    process = cluster.process(1).process().toHandle();
    connections = new Connections(cluster);
    client = connections.open(1);
    KvRequests.count(client, "probe");
    var _ = prober.scheduleWithFixedDelay(this::probe, 0, 100, TimeUnit.MILLISECONDS);
  }

  static long millisSince(long startNanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
  }

  /** Returns a new connection, which is closed with this monitor. */
  EtcdClient connect() {
    return connections.open(1);
  }

  /** Waits for a condition. Throws if the member exits or the wait times out. */
  void await(String description, BooleanSupplier condition)
      throws IOException, InterruptedException {
    cluster.await(description, condition);
  }

  StatusResponse status() {
    return client.call(Rpc.STATUS, StatusRequest.getDefaultInstance());
  }

  double cpuSeconds() {
    return ProcessUsage.cpuSeconds(List.of(process));
  }

  /** A concurrent collection leaves garbage among live objects, so this allows a third more. */
  void reportHeap(CaseReport report) throws IOException {
    long storeMib = status().getDbSize() >> 20;
    report.note("store, MiB", storeMib);
    report.atMost("heap after a collection, MiB", liveHeapMib(), storeMib * 4 / 3 + BASE_HEAP_MIB);
  }

  void reportHealth(CaseReport report, long maxHeapMib) throws IOException {
    prober.close();
    report.note("heap limit, MiB", maxHeapMib);
    double peak = ProcessUsage.peakMebibytes(process);
    if (!Double.isNaN(peak)) {
      report.atMost("peak resident memory, MiB", Math.round(peak), maxHeapMib + OFF_HEAP_MIB);
    }
    report.exactly("failed reads of another client", failedReads.get(), 0);
    report.atMost("its slowest read, ms", slowestReadMillis.get(), 5000);
    report.exactly("alarms at the end", status().getErrorsCount(), 0);
  }

  private long liveHeapMib() throws IOException {
    jcmd("GC.run");
    String heap = jcmd("GC.heap_info");
    Matcher used = USED_HEAP.matcher(heap);
    if (!used.find()) {
      throw new IOException("cannot read the member's heap usage from jcmd's output: " + heap);
    }
    return Long.parseLong(used.group(1)) >> 10;
  }

  private String jcmd(String command) throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process tool =
        new ProcessBuilder(jcmd, Long.toString(process.pid()), command)
            .redirectErrorStream(true)
            .start();
    return new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private void probe() {
    long start = System.nanoTime();
    try {
      KvRequests.count(client, "probe");
    } catch (ClientException failure) {
      failedReads.incrementAndGet();
    }
    slowestReadMillis.accumulateAndGet(millisSince(start), Math::max);
  }

  @Override
  public void close() {
    prober.shutdownNow();
    connections.close();
  }
}
