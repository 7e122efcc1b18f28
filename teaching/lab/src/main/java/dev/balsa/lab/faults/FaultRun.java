package dev.balsa.lab.faults;

import dev.balsa.etcd.rpc.HashKVRequest;
import dev.balsa.etcd.rpc.HashKVResponse;
import dev.balsa.etcd.rpc.LeaseLeasesRequest;
import dev.balsa.etcd.rpc.LeaseLeasesResponse;
import dev.balsa.lab.load.WorkerThreads;
import dev.balsa.server.client.GrpcClient;
import dev.balsa.server.client.GrpcFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Runs clients of each kind against three members, and causes one fault after another. */
final class FaultRun {
  /** The time that a healed cluster gets to answer, and to end all abandoned leases. */
  private static final Duration RECOVERY = Duration.ofSeconds(90);

  /** A run causes each kind once before it repeats one. */
  private enum Kind {
    KILL("kill -9 of member %s"),
    KILL_ALL("kill -9 of all members, after a snapshot of member %s"),
    PAUSE("SIGSTOP of member %s"),
    ISOLATE("member %s is cut off from both others"),
    CUT_LINK("member %s is cut off from one other");

    private final String text;

    Kind(String text) {
      this.text = text;
    }
  }

  private final EtcdProcesses cluster;
  private final SplittableRandom random;
  private final Consumer<String> faults;
  private final Observations seen = new Observations();
  private final WorkerThreads writers = new WorkerThreads();
  private final WorkerThreads watching = new WorkerThreads();
  private final List<WatchClient> watchers = new ArrayList<>();

  /** The consumer hears of each fault when it begins. */
  FaultRun(EtcdProcesses cluster, long seed, Consumer<String> faults) {
    this.cluster = cluster;
    this.random = new SplittableRandom(seed);
    this.faults = faults;
  }

  /**
   * Causes faults for some time, and at least one of each kind.
   *
   * @throws IOException if a member ends by itself, or the cluster does not recover from a fault
   */
  Observations run(Duration time) throws IOException, InterruptedException {
    heal();
    startClients();
    try {
      long end = System.nanoTime() + time.toNanos();
      List<Kind> kinds = Arrays.asList(Kind.values());
      for (int count = 0; count < kinds.size() || System.nanoTime() < end; count++) {
        if (count % kinds.size() == 0) {
          Collections.shuffle(kinds, random);
        }
        Thread.sleep(random.nextInt(500, 2500));
        cause(kinds.get(count % kinds.size()));
        Thread.sleep(random.nextInt(500, 5000));
        heal();
      }
      writers.finish();
      await("leases that no client renews have not ended", this::hasNoLeases);
    } finally {
      writers.finish();
      watching.finish();
    }
    readFinalState();
    return seen;
  }

  private void startClients() {
    for (int id = 0; id < 8; id++) {
      repeat(writers, 40, new RegisterClient(id, random.split(), seen)::step);
      repeat(writers, 600, new LeaseClient(random.split(), seen)::keepKey);
    }
    for (int id = 0; id < 4; id++) {
      repeat(writers, 100, new LeaseClient(random.split(), seen)::lock);
      WatchClient watcher = new WatchClient(seen);
      watchers.add(watcher);
      seen.watchers.put(id, watcher.answers());
      // Some watchers move often, others stay with their member through a fault.
      Duration stay = Duration.ofMillis(300 + 2500L * id);
      repeat(watching, 200, member -> watcher.watch(member, stay, Long.MAX_VALUE));
    }
  }

  private void repeat(WorkerThreads threads, int pauseMillisMax, Consumer<GrpcClient> step) {
    RandomGenerator own = random.split();
    threads.start(
        "client",
        () -> {
          Thread.currentThread()
              .setUncaughtExceptionHandler((thread, e) -> seen.unexpectedErrors.add(e.toString()));
          while (!threads.isStopping()) {
            int pauseMillis = own.nextInt(pauseMillisMax);
            try {
              step.accept(cluster.anyClient(own));
            } catch (RuntimeException e) {
              if (!isCausedByFault(GrpcFailure.of(e))) {
                seen.unexpectedErrors.add(e + (e.getCause() == null ? "" : ": " + e.getCause()));
              }
              // A member that starts needs the processor more than clients that find no member.
              pauseMillis += 100;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
          }
        });
  }

  /** Whether a lost member or an expired lease explains a failure. */
  static boolean isCausedByFault(GrpcFailure failure) {
    return failure.isTransient()
        || failure.text().equals("etcdserver: requested lease not found")
        || failure.text().equals("mutex: session is expired");
  }

  private void cause(Kind kind) throws IOException, InterruptedException {
    int any = random.nextInt(1, 4);
    OptionalInt leader = cluster.leader();
    int member = random.nextInt(3) > 0 ? leader.orElse(any) : any;
    int next = member % 3 + 1;
    faults.accept(kind.text.formatted(member + (member == leader.orElse(0) ? " (leader)" : "")));
    switch (kind) {
      case KILL -> cluster.kill(List.of(member));
      case KILL_ALL -> {
        cluster.snapshot(member);
        cluster.kill(EtcdProcesses.MEMBERS);
      }
      case PAUSE -> cluster.process(member).pause();
      case ISOLATE -> {
        cluster.cut(member, next);
        cluster.cut(member, next % 3 + 1);
      }
      case CUT_LINK -> cluster.cut(member, next);
    }
  }

  private void heal() throws IOException, InterruptedException {
    cluster.heal();
    for (int member : EtcdProcesses.MEMBERS) {
      await("member " + member + " has answered no read", () -> revision(member) > 0);
    }
  }

  private void await(String failure, BooleanSupplier condition)
      throws IOException, InterruptedException {
    String lastError = "none";
    for (long end = System.nanoTime() + RECOVERY.toNanos(); System.nanoTime() < end; ) {
      cluster.requireAlive();
      try {
        if (condition.getAsBoolean()) {
          return;
        }
      } catch (RuntimeException notYet) {
        lastError = GrpcFailure.of(notYet).text();
      }
      Thread.sleep(200);
    }
    throw new IOException(
        "%s within %s s without faults; last error: %s"
            .formatted(failure, RECOVERY.toSeconds(), lastError));
  }

  private long revision(int member) {
    return RegisterClient.range(cluster.client(member), "any", RECOVERY).getHeader().getRevision();
  }

  private boolean hasNoLeases() {
    return cluster
            .client(1)
            .call(
                "etcdserverpb.Lease/LeaseLeases",
                LeaseLeasesRequest.getDefaultInstance(),
                LeaseLeasesResponse.getDefaultInstance(),
                RECOVERY)
            .getLeasesCount()
        == 0;
  }

  private void readFinalState() {
    long last = revision(1);
    watchers.forEach(watcher -> watcher.watch(cluster.anyClient(random), RECOVERY, last));
    for (int member : EtcdProcesses.MEMBERS) {
      WatchClient reader = new WatchClient(seen);
      reader.watch(cluster.client(member), RECOVERY, last);
      seen.histories.put(
          member, reader.answers().stream().flatMap(each -> each.events().stream()).toList());
      HashKVRequest request = HashKVRequest.newBuilder().setRevision(last).build();
      seen.hashes.put(
          member,
          cluster
              .client(member)
              .call(
                  "etcdserverpb.Maintenance/HashKV",
                  request,
                  HashKVResponse.getDefaultInstance(),
                  RECOVERY)
              .getHash());
    }
  }
}
