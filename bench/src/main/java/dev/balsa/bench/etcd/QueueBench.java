package dev.balsa.bench.etcd;

import dev.balsa.Balsa;
import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.Row;
import dev.balsa.bench.framework.Samples;
import dev.balsa.core.Check;
import dev.balsa.faults.LocalCluster;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.DistributedQueue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows whether the cost of consuming from a queue depends on the elements that are waiting. */
@Command(
    name = "queue",
    description = {
      "Measures receive on a queue with many waiting elements, relative to one with none.",
      "The library's client uses one member of etcd, and then one of Balsa. The waiting elements"
          + " are either delayed by 1 to 25 hours or available. Exits with status 1 if delayed"
          + " elements more than double the median time. Takes about three minutes."
    })
public final class QueueBench extends Benchmark {
  private static final int ROUNDS = 300;
  private static final double RATIO_MAX = 2;

  /** A delayed element can take three of the 127 writes of a transaction. */
  private static final int PUTS_PER_TRANSACTION = 40;

  @Mixin private final Programs programs = new Programs();

  @Option(
      names = "--elements",
      paramLabel = "N",
      description = "Number of waiting elements, 1 to 1000000 (default: ${DEFAULT-VALUE}).")
  private int elements = 100_000;

  private final List<Row> rows = new ArrayList<>();

  @Override
  protected boolean run(Path directory) throws IOException, InterruptedException {
    Check.range("--elements", elements, 1, 1_000_000);
    boolean passes = true;
    for (Programs.Server server : programs.servers(true)) {
      try (var cluster = LocalCluster.start(1, server.command(), directory.resolve(server.name()));
          Balsa balsa = Balsa.connect(cluster.member(1).endpoint())) {
        passes &= measure(server, balsa, "delayed", this::delay) <= RATIO_MAX;
        measure(server, balsa, "available", _ -> Duration.ZERO);
      }
    }
    print(rows);
    return passes;
  }

  private Duration delay(int element) {
    return Duration.ofHours(1).plus(Duration.ofDays(element).dividedBy(elements));
  }

  /** Adds a row and returns its ratio. */
  private double measure(
      Programs.Server server, Balsa balsa, String waiting, IntFunction<Duration> delays)
      throws InterruptedException {
    progress(server.name() + ": adding " + elements + " " + waiting + " elements");
    DistributedQueue<Integer> full = balsa.queue(waiting, Integer.class);
    for (int added = 0; added < elements; added += PUTS_PER_TRANSACTION) {
      int first = added;
      balsa.runInTransaction(tx -> {
        for (int i = first; i < Math.min(elements, first + PUTS_PER_TRANSACTION); i++) {
          full.within(tx).put(i, delays.apply(i));
        }
      });
    }
    DistributedQueue<Integer> empty = balsa.queue("empty", Integer.class);
    Samples behindNone = new Samples();
    Samples behindMany = new Samples();
    for (int round = 0; round < ROUNDS; round++) {
      behindNone.add(round, receiveMillis(empty));
      behindMany.add(round, receiveMillis(full));
    }
    double ratio = behindMany.median() / behindNone.median();
    rows.add(
        new Row()
            .add("server", "server", server.name())
            .add("waiting", "waiting elements", waiting)
            .add("noneMillis", "receive with none (ms)", behindNone.median(), 2)
            .add("manyMillis", "with %,d (ms)".formatted(elements), behindMany.median(), 2)
            .add("ratio", "ratio", ratio, 2));
    return ratio;
  }

  private static double receiveMillis(DistributedQueue<Integer> queue) throws InterruptedException {
    queue.put(0);
    long startNanos = System.nanoTime();
    try (Delivery<Integer> delivery = queue.receive()) {
      double millis = (System.nanoTime() - startNanos) / 1e6;
      delivery.done();
      return millis;
    }
  }
}
