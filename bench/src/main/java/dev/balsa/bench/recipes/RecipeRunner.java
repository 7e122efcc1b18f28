package dev.balsa.bench.recipes;

import dev.balsa.bench.framework.InProcessCluster;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.member.MemberSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Runs slices of workloads on three members. Recipes block, so each client is a virtual thread. */
final class RecipeRunner {
  static final int THREADS = 64;
  private static final int MEMBERS = 3;
  private static final int LOCAL_OPERATIONS = 1_000_000;

  /**
   * Rates in operations per second.
   *
   * @param puts the baseline, measured immediately before under the same conditions; NaN for local
   *     operations
   */
  record Rates(double operations, double puts) {}

  private final List<EmbeddedMember> members;
  private double parallelPuts = 1000;
  private double serialPuts = 100;

  /** Waits until the members are ready. */
  RecipeRunner(List<EmbeddedMember> members) throws IOException, InterruptedException {
    this.members = members;
    if (!members.getFirst().waitUntilReady(Duration.ofMinutes(1))) {
      throw new IOException("the members did not elect a leader within a minute");
    }
  }

  /** Starts three members with the state machines that the workloads use. */
  static InProcessCluster<EmbeddedMember> startCluster(Path directory, MemberSettings settings)
      throws Exception {
    return InProcessCluster.start(
        MEMBERS,
        directory,
        config ->
            MemberConfig.at(config.hostPorts())
                .settings(settings)
                .machine(Workload.JsonSum::new)
                .machine(Workload.TextSum::new)
                .directory(config.directory())
                .start(config.id()));
  }

  /** Runs a slice of puts and a slice of a workload, each for approximately the given time. */
  Rates measure(Workload workload, double seconds) throws Exception {
    return switch (workload.shape()) {
      case PARALLEL -> {
        parallelPuts = slice(Workload.PUT, THREADS, parallelPuts * seconds);
        yield new Rates(
            slice(workload.setup(), THREADS, parallelPuts * seconds * workload.scale()),
            parallelPuts);
      }
      case CONTENDED -> {
        var maps = members.stream().map(member -> member.map("0", Integer.class)).toList();
        serialPuts =
            slice(client -> i -> maps.get(i % MEMBERS).put("key", i), 1, serialPuts * seconds);
        yield new Rates(
            slice(workload.setup(), MEMBERS, serialPuts * seconds * workload.scale()), serialPuts);
      }
      case LOCAL -> new Rates(slice(workload.setup(), 1, LOCAL_OPERATIONS * seconds), Double.NaN);
    };
  }

  private double slice(Workload.Setup setup, int threads, double operations) throws Exception {
    int each = (int) Math.ceil(operations / threads);
    List<AutoCloseable> open = Collections.synchronizedList(new ArrayList<>());
    CountDownLatch prepared = new CountDownLatch(threads);
    AtomicLong beganNanos = new AtomicLong(Long.MAX_VALUE);
    List<Future<Long>> ends = new ArrayList<>();
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int thread = 0; thread < threads; thread++) {
        var client = new Workload.Client(members.get(thread % MEMBERS), "" + thread, each, open);
        ends.add(clients.submit(() -> run(setup, client, prepared, beganNanos)));
      }
    }
    long nanos = 0;
    for (Future<Long> end : ends) {
      nanos = Math.max(nanos, end.get() - beganNanos.get());
    }
    for (AutoCloseable thing : open) {
      thing.close();
    }
    return 1e9 * each * threads / nanos;
  }

  /** Returns the finish time. */
  private static long run(
      Workload.Setup setup, Workload.Client client, CountDownLatch prepared, AtomicLong beganNanos)
      throws InterruptedException {
    Workload.Operation operation;
    try {
      client.map().clear();
      client.balsa().queue(client.name(), Integer.class).delete();
      operation = setup.of(client);
    } finally {
      prepared.countDown();
    }
    prepared.await();
    beganNanos.accumulateAndGet(System.nanoTime(), Math::min);
    for (int i = 0; i < client.operations(); i++) {
      operation.run(i);
    }
    return System.nanoTime();
  }
}
