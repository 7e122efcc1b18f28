package dev.balsa.bench.curator;

import dev.balsa.bench.curator.Deployment.Kind;
import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.Row;
import dev.balsa.bench.framework.Samples;
import dev.balsa.core.Check;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures Balsa and Curator in alternating intervals of one run. */
@Command(
    name = "bin/bench curator",
    sortOptions = false,
    description = {
      "Compares Balsa's lock and counter with those of Curator on ZooKeeper.",
      "Each system has three servers that sync every write, and three clients whose threads contend"
          + " for one lock or one counter. The table shows the median results and the median"
          + " per-round ratios. Takes about five minutes. Use an otherwise idle machine."
    })
public final class CuratorBench extends Benchmark {
  @Option(
      names = "--threads",
      description = "Threads of each of the three clients, 1 to 1000 (default: ${DEFAULT-VALUE}).")
  private int threads = 4;

  @Option(
      names = "--seconds",
      description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
  private double seconds = 2.5;

  @Option(
      names = "--warm-up",
      description = "Warm-up seconds for each system and workload (default: ${DEFAULT-VALUE}).")
  private double warmUpSeconds = 12;

  @Option(
      names = "--rounds",
      description = "Number of rounds, 1 to 100 (default: ${DEFAULT-VALUE}).")
  private int rounds = 3;

  private record Series(Workload workload, Kind system, Deployment deployment, Samples rates) {}

  /** Defaults to a directory in the checkout, because the temporary one may be in memory. */
  private CuratorBench() {
    super(CHECKOUT.resolve("bench/peers/target"));
  }

  /** Runs the benchmark and exits. */
  public static void main(String[] args) {
    System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "error");
    System.getProperties()
        .putIfAbsent("java.util.logging.SimpleFormatter.format", "%1$tT.%1$tL %4$s %5$s%n");
    System.exit(commandLine(new CuratorBench()).execute(args));
  }

  @Override
  protected boolean run(Path directory) throws Exception {
    Check.range("--threads", threads, 1, 1000);
    Check.range("--rounds", rounds, 1, 100);
    if (!(seconds > 0 && warmUpSeconds >= 0)) {
      throw new IllegalArgumentException("--seconds must be positive, and --warm-up not negative");
    }
    try (var curator = new Deployment();
        var client = new Deployment();
        var embedded = new Deployment()) {
      List<Deployment> deployments = List.of(curator, client, embedded);
      for (Kind system : Kind.values()) {
        progress("starting " + system.title);
        deployments.get(system.ordinal()).start(system, directory.resolve(system.name()));
      }
      List<Series> all = new ArrayList<>();
      for (Workload workload : Workload.values()) {
        for (Kind system : Kind.values()) {
          all.add(new Series(workload, system, deployments.get(system.ordinal()), new Samples()));
        }
      }
      measure(all);
      print(all.stream().map(series -> row(series, all)).toList());
    }
    return true;
  }

  private void measure(List<Series> all) throws Exception {
    for (int round = 0; round <= rounds; round++) {
      // Alternating the order keeps a system from always following the same other one.
      for (Series series : round % 2 == 0 ? all.reversed() : all) {
        String phase = round == 0 ? "warming up" : "round " + round + " of " + rounds;
        progress(phase + ": " + series.system.title + ", " + series.workload.title);
        double rate =
            series.workload.measure(
                series.deployment.clients(),
                threads,
                series.workload.name() + round,
                ofSeconds(round > 0 ? seconds : warmUpSeconds));
        if (round > 0) {
          series.rates.add(round, rate);
        }
      }
    }
  }

  private Row row(Series series, List<Series> all) {
    Series curator =
        all.stream()
            .filter(each -> each.workload == series.workload && each.system == Kind.CURATOR)
            .findFirst()
            .orElseThrow();
    int allThreads =
        switch (series.workload) {
          case UNCONTENDED_LOCK -> 1;
          case LOCK_OF_SINGLE_THREADS -> Deployment.SIZE;
          case LOCK, LOCK_IN_ONE_CLIENT, COUNTER -> threads * Deployment.SIZE;
        };
    return new Row()
        .add("workload", "workload", series.workload.title)
        .add("system", "system", series.system.title)
        .add("threads", "threads", allThreads)
        .add("perSecond", "per second", series.rates.median(), 0)
        .add("min", "min", series.rates.min(), 0)
        .add("max", "max", series.rates.max(), 0)
        .add("ratio", "ratio to Curator", series.rates.dividedBy(curator.rates).median(), 2);
  }
}
