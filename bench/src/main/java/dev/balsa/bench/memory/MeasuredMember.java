package dev.balsa.bench.memory;

import dev.balsa.bench.LibraryCluster;
import dev.balsa.bench.PeakMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A {@code balsa etcd} process, and a client that reads from it ten times a second. */
final class MeasuredMember implements AutoCloseable {
  /** The allowance for code, threads, the collector's tables and network buffers. */
  private static final long OFF_HEAP_MIB = 768;

  /** The allowance for the heap beside the store: cached entries, streams, new garbage. */
  private static final long BASE_HEAP_MIB = 256;

  /** A peak of 0 means that the system does not report it. */
  private record Memory(long liveHeapMib, long peakResidentMib) {}

  private final Process process;
  private final Path log;
  private final InetSocketAddress address;
  private final long heapMib;
  private final List<LoadClient> clients = new ArrayList<>();
  private final ScheduledExecutorService prober = Executors.newSingleThreadScheduledExecutor();
  private final AtomicLong failedReads = new AtomicLong();
  private final AtomicLong slowestReadNanos = new AtomicLong();

  /** Starts it with the launcher's collector, and about the least heap that the quota allows. */
  MeasuredMember(String program, Path folder, long quotaBytes) throws IOException {
    List<InetSocketAddress> addresses = LibraryCluster.freeAddresses(2);
    address = addresses.getFirst();
    String clientUrl = "http://127.0.0.1:" + address.getPort();
    String peerUrl = "http://127.0.0.1:" + addresses.getLast().getPort();
    long quotaMib = Math.ceilDiv(quotaBytes, 1 << 20);
    heapMib = Math.max(512, Math.min(4 * quotaMib, 2 * quotaMib + 1024));
    log = folder.resolve("member.log");
    ProcessBuilder builder =
        new ProcessBuilder(
                program,
                "etcd",
                "--data-dir=" + folder.resolve("data"),
                "--quota-backend-bytes=" + quotaBytes,
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=default=" + peerUrl)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder
        .environment()
        .merge("BALSA_JAVA_OPTS", "-Xmx" + heapMib + "m", (given, heap) -> given + " " + heap);
    process = builder.start();
  }

  void awaitReady() {
    await(
        "the start of the member",
        () -> lastLogLines().stream().anyMatch(line -> line.contains("ready to serve")));
    LoadClient client = connect();
    client.count("probe");
    var _ = prober.scheduleWithFixedDelay(() -> probe(client), 0, 100, TimeUnit.MILLISECONDS);
  }

  /** A new connection, which ends with the member. */
  LoadClient connect() {
    clients.add(new LoadClient(address));
    return clients.getLast();
  }

  /** Throws if the member ends, or if two minutes pass, before the condition holds. */
  void await(String subject, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (!process.isAlive()) {
        throw new IllegalStateException(
            "the member ended with " + process.exitValue() + " before " + subject);
      }
      if (LoadClient.millisSince(start) > LoadClient.TIMEOUT_MILLIS) {
        throw new IllegalStateException("timed out while waiting for " + subject);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
    }
  }

  long cpuMillis() {
    return process.info().totalCpuDuration().orElseThrow().toMillis();
  }

  /** ZGC leaves up to a quarter of a page as garbage, so the store may take a third more. */
  void reportHeap(CaseReport report) throws IOException {
    long storeMib = clients.getFirst().status().getDbSize() >> 20;
    report.note("store, MiB", storeMib);
    report.atMost(
        "heap after a collection, MiB", memory().liveHeapMib, storeMib * 4 / 3 + BASE_HEAP_MIB);
  }

  void reportHealth(CaseReport report) throws IOException {
    prober.close();
    report.note("heap limit, MiB", heapMib);
    long peak = memory().peakResidentMib;
    if (peak > 0) {
      report.atMost("peak resident memory, MiB", peak, heapMib + OFF_HEAP_MIB);
    }
    report.exactly("failed reads of another client", failedReads.get(), 0);
    report.atMost("its slowest read, ms", slowestReadNanos.get() / 1_000_000, 5000);
    report.exactly("alarms at the end", clients.getFirst().status().getErrorsCount(), 0);
  }

  List<String> lastLogLines() {
    try {
      List<String> lines = Files.readAllLines(log);
      return lines.subList(Math.max(0, lines.size() - 30), lines.size());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Memory memory() throws IOException {
    jcmd("GC.run");
    String heap = jcmd("GC.heap_info");
    Matcher used = Pattern.compile("ZHeap +used (\\d+)M").matcher(heap);
    if (!used.find()) {
      throw new IOException("cannot read the member's heap usage from jcmd's output: " + heap);
    }
    return new Memory(
        Long.parseLong(used.group(1)), Math.round(PeakMemory.mebibytes(process.pid()).orElse(0)));
  }

  private String jcmd(String command) throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process tool =
        new ProcessBuilder(jcmd, Long.toString(process.pid()), command)
            .redirectErrorStream(true)
            .start();
    return new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private void probe(LoadClient client) {
    long start = System.nanoTime();
    try {
      client.count("probe");
    } catch (CompletionException failure) {
      failedReads.incrementAndGet();
    }
    slowestReadNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
  }

  @Override
  public void close() {
    prober.shutdownNow();
    clients.forEach(LoadClient::close);
    process.destroyForcibly().onExit().join();
  }
}
