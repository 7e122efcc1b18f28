package dev.balsa.bench.etcd;

import dev.balsa.bench.framework.BenchClients;
import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.KvRequests;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.bench.framework.ProcessUsage;
import dev.balsa.bench.framework.Row;
import dev.balsa.core.Check;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.DefragmentRequest;
import dev.balsa.etcd.rpc.DefragmentResponse;
import dev.balsa.etcd.rpc.MemberAddRequest;
import dev.balsa.etcd.rpc.MemberPromoteRequest;
import dev.balsa.etcd.rpc.StatusRequest;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.LocalMember;
import dev.balsa.faults.MemberCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Takes a store that is much larger than the heap through the life of a cluster. */
@Command(
    name = "capacity",
    sortOptions = false,
    description = {
      "Verifies a store that is much larger than its member's heap of 1 GiB.",
      "Fills a member, overwrites and compacts it, kills and restarts it, backs it up, restores"
          + " the backup, and adds a second member while writes continue. Compares every key,"
          + " version and value on the restarted, the restored and the added member, and exits"
          + " with status 1 if one differs. Requires 2.3 times the size in free disk space."
    })
public final class CapacityBench extends Benchmark {
  /** A request of 1 MiB would be a humongous object for the member's collector. */
  private static final int TXN_BYTES = 400 << 10;

  private static final int TXN_PUTS_MAX = 128;
  private static final int TXNS_OUTSTANDING = 16;
  private static final int CATCH_UP_PUTS_PER_SECOND = 100;
  private static final long LOG_BYTES_MAX = 256 << 20;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Rpc<DefragmentRequest, DefragmentResponse> DEFRAGMENT =
      Rpc.write("etcdserverpb.Maintenance/Defragment", DefragmentResponse.getDefaultInstance());

  @Option(
      names = "--gigabytes",
      paramLabel = "N",
      description = "Total size of the values in GB (default: ${DEFAULT-VALUE}).")
  private double gigabytes = 2;

  @Option(
      names = "--bytes",
      paramLabel = "N",
      description = "Value size in bytes (default: ${DEFAULT-VALUE}).")
  private int valueBytes = 10_240;

  @Option(
      names = "--overwrite",
      paramLabel = "PERCENT",
      description = "Share of the keys to overwrite, 1 to 75 (default: ${DEFAULT-VALUE}).")
  private int overwritePercent = 40;

  @Option(
      names = "--snapshot-rate",
      paramLabel = "BYTES",
      description = "The members' flag of this name (default: ${DEFAULT-VALUE}).")
  private String snapshotRate = "1GiB";

  @Option(
      names = "--balsa",
      paramLabel = "PROGRAM",
      description = "Path to the balsa executable (default: ${DEFAULT-VALUE}).")
  private String balsa = CHECKOUT.resolve("balsa").toString();

  private final List<Row> rows = new ArrayList<>();

  @FunctionalInterface
  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  /** Defaults to the working directory, because the temporary one may be in memory. */
  public CapacityBench() {
    super(Path.of("."));
  }

  @Override
  protected boolean run(Path directory) throws IOException, InterruptedException {
    Check.range("--overwrite", overwritePercent, 1, 75);
    StoreShape shape = new StoreShape((int) Math.ceil(gigabytes * 1e9 / valueBytes), valueBytes);
    BenchClients.useOneThread();
    Dataset dataset = new Dataset(shape);
    progress("the store has " + shape);
    try (LocalCluster cluster = LocalCluster.create(2, command(), directory.resolve("cluster"))) {
      step("start", cluster, 1, () -> start(cluster));
      EtcdClient client = cluster.client(1);
      step("fill", cluster, 1, () -> write(client, dataset, shape.keys(), i -> i));
      // Every fourth key is skipped, so that cleaning has to copy from each old table.
      int overwrites = (int) ((long) shape.keys() * overwritePercent / 100);
      step("overwrite", cluster, 1, () -> write(client, dataset, overwrites, i -> i + i / 3));
      step(
          "compact, defragment and write",
          cluster,
          1,
          () -> {
            KvRequests.compact(client);
            client.call(DEFRAGMENT, DefragmentRequest.getDefaultInstance());
            write(client, dataset, shape.keys() / 100, i -> 100 * i);
          });
      cluster.kill(1);
      step("restart after kill -9", cluster, 1, () -> start(cluster));
      // The member does not remember the first request.
      client.call(DEFRAGMENT, DefragmentRequest.getDefaultInstance());
      step("verify the restarted member", cluster, 1, () -> dataset.verify(client));
      step("finish cleaning", cluster, 1, () -> awaitCleaning(cluster));
      verifyBackup(cluster, dataset, directory.resolve("backup"));
      step("add a second member", cluster, 2, () -> addMember(cluster, dataset, shape.keys()));
      step("verify the second member", cluster, 2, () -> dataset.verify(cluster.client(2)));
    }
    print(rows);
    return true;
  }

  private MemberCommand command() {
    MemberCommand command =
        Programs.command(
            List.of(balsa, "etcd"), List.of("--snapshot-rate=" + snapshotRate), "-Xmx1g");
    // Each member knows only those that were added before it.
    return (process, member, members) ->
        command.configure(process, member, members.subList(0, (int) member.id()));
  }

  private static void start(LocalCluster cluster) throws IOException, InterruptedException {
    cluster.start(1);
    cluster.awaitLeader();
  }

  private void write(EtcdClient client, Dataset dataset, int count, IntUnaryOperator position) {
    int batch = Math.min(TXN_PUTS_MAX, TXN_BYTES / valueBytes);
    LoadGenerator.sendAll(
        Math.ceilDiv(count, batch),
        TXNS_OUTSTANDING,
        i -> dataset.write(client, i * batch, Math.min(count, (i + 1) * batch), position));
  }

  private static void awaitCleaning(LocalCluster cluster) throws IOException, InterruptedException {
    long storeBytes =
        cluster.client(1).call(Rpc.STATUS, StatusRequest.getDefaultInstance()).getDbSizeInUse();
    long bytesMax = storeBytes + storeBytes / 10 + LOG_BYTES_MAX;
    File data = cluster.member(1).dataDirectory().toFile();
    cluster.await(
        "the member's files have at most " + bytesMax + " bytes",
        () -> ProcessUsage.diskBytes(data) <= bytesMax);
  }

  /** Deletes the backup afterward, because its links keep replaced tables on the disk. */
  private void verifyBackup(LocalCluster source, Dataset dataset, Path directory)
      throws IOException, InterruptedException {
    try (LocalCluster restored = LocalCluster.create(1, command(), directory)) {
      String backup = directory.resolve("files").toString();
      Path log = directory.resolve("command.log");
      String data = "--data-dir=" + source.member(1).dataDirectory();
      step("back up", source, 1, () -> execute(log, "backup", backup, data));
      step("check the backup's checksums", source, 1, () -> execute(log, "log", "verify", backup));
      LocalMember member = restored.member(1);
      step(
          "restore the backup and start",
          restored,
          1,
          () -> {
            execute(
                log,
                "restore",
                backup,
                "--force", // the source is still running
                "--data-dir=" + member.dataDirectory(),
                "--name=m1",
                "--initial-cluster=m1=http://" + member.advertisedAddress());
            start(restored);
          });
      step("verify the restored member", restored, 1, () -> dataset.verify(restored.client(1)));
    }
    delete(directory);
  }

  private void execute(Path log, String... arguments) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(Stream.of(balsa), Stream.of(arguments)).toList())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("BALSA_JAVA_OPTS", "-Xmx1g");
    int code = builder.start().waitFor();
    if (code != 0) {
      throw new IOException(
          "balsa %s exited with code %d:\n%s".formatted(arguments[0], code, Files.readString(log)));
    }
  }

  private void addMember(LocalCluster cluster, Dataset dataset, int keys)
      throws IOException, InterruptedException {
    EtcdClient leader = cluster.client(1);
    AtomicLong slowestNanos = new AtomicLong();
    try (LoadGenerator load =
        LoadGenerator.openLoop(
            CATCH_UP_PUTS_PER_SECOND,
            i -> {
              long start = System.nanoTime();
              return leader
                  .callAsync(Rpc.PUT, dataset.nextPut(i % keys))
                  .thenRun(
                      () -> slowestNanos.accumulateAndGet(System.nanoTime() - start, Math::max));
            })) {
      MemberAddRequest add =
          MemberAddRequest.newBuilder()
              .addPeerURLs("http://" + cluster.member(2).advertisedAddress())
              .setIsLearner(true)
              .build();
      long id = leader.call(Rpc.MEMBER_ADD, add).getMember().getID();
      cluster.start(2, "--initial-cluster-state=existing");
      awaitCatchUp(cluster);
      MemberPromoteRequest promote = MemberPromoteRequest.newBuilder().setID(id).build();
      cluster.await(
          "member 2 is promoted", () -> leader.call(Rpc.MEMBER_PROMOTE, promote).hasHeader());
      load.requireSuccess();
      progress(
          "  %,d puts in the meantime; the slowest took %,d ms"
              .formatted(load.succeeded(), slowestNanos.get() / 1_000_000));
    }
  }

  /** Waits until member 2 is at most one poll behind, for as long as its files keep growing. */
  private static void awaitCatchUp(LocalCluster cluster) throws IOException, InterruptedException {
    long largestBytes = 0;
    long grownAt = System.nanoTime();
    while (System.nanoTime() - grownAt < LocalCluster.TIMEOUT.toNanos()) {
      long target = revision(cluster.client(1));
      Thread.sleep(POLL_INTERVAL);
      cluster.requireAlive();
      if (target > 0 && revision(cluster.client(2)) >= target) {
        return;
      }
      long bytes = ProcessUsage.diskBytes(cluster.member(2).dataDirectory().toFile());
      if (bytes > largestBytes) {
        largestBytes = bytes;
        grownAt = System.nanoTime();
      }
    }
    throw new IOException("member 2 has stopped catching up" + cluster.member(2).logTail());
  }

  /** Returns 0 if the member does not respond. */
  private static long revision(EtcdClient client) {
    try {
      StatusRequest status = StatusRequest.getDefaultInstance();
      return client.call(Rpc.STATUS, status, Duration.ofSeconds(2)).getHeader().getRevision();
    } catch (ClientException unavailable) {
      return 0;
    }
  }

  /** Runs a step, and records its duration and the resources of a member after it. */
  private void step(String name, LocalCluster cluster, long id, Step step)
      throws IOException, InterruptedException {
    progress(name);
    long start = System.nanoTime();
    try {
      step.run();
    } catch (CompletionException | ClientException | IllegalStateException failure) {
      throw new IOException(
          "cannot " + name + ": " + failure.getMessage() + cluster.member(id).logTail(), failure);
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    ProcessHandle process = cluster.process(id).process().toHandle();
    double peak = ProcessUsage.peakMebibytes(process);
    double disk = ProcessUsage.diskBytes(cluster.member(id).dataDirectory().toFile()) / 1e9;
    progress(
        "  %.1f s, at most %,.0f MiB resident, %.2f GB on disk".formatted(seconds, peak, disk));
    rows.add(
        new Row()
            .add("step", "step", name)
            .add("seconds", "s", seconds, 1)
            .add("memoryMib", "memory, MiB", ProcessUsage.anonymousMebibytes(process), 0)
            .add("peakMib", "peak resident, MiB", peak, 0)
            .add("diskGigabytes", "disk, GB", disk, 2));
  }
}
