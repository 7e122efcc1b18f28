package dev.balsa.cli.simulate;

import dev.balsa.cli.output.Failure;
import dev.balsa.cli.output.Faq;
import dev.balsa.server.ExitCode;
import dev.balsa.server.ShutdownHooks;
import dev.balsa.simulator.FailedSeed;
import dev.balsa.simulator.Report;
import dev.balsa.simulator.Simulation;
import dev.balsa.simulator.Simulation.Campaign;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs simulated clusters. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "simulate",
    mixinStandardHelpOptions = true,
    description = {
      "Simulates clusters under faults, one per seed, and checks the invariants.",
      "The members run production code with simulated disks, network and clocks, so a "
          + "seed always reproduces the same run."
    },
    footer = {
      "",
      "Examples:",
      "  balsa simulate                       # 100 seeds from a random start",
      "  balsa simulate --seeds 60000 --threads 2",
      "  balsa simulate --seeds 500 --from 1  # seeds 1 to 500",
      "  balsa simulate --seed 42             # replay one seed and print its trace",
      "  balsa simulate --shrink 42           # find a minimal failing run",
      "  balsa simulate --speed               # measure simulation speed",
      "",
      "A failure is reported with its seed, the violated invariant and the command to "
          + "replay it. Ctrl-C prints the results so far. Exit codes: 0 all invariants held, "
          + "1 an invariant was violated."
    })
public final class SimulateCommand implements Callable<Integer> {
  /** The time until JIT compilation no longer yields significant speedups. */
  private static final double WARM_UP_SECONDS = 80;

  /**
   * The second configuration needs a shorter warm-up, because most of its code is already compiled.
   */
  private static final double SECOND_WARM_UP_SECONDS = 15;

  private static final double MEASURED_SECONDS = 60;

  /** About seven seconds of work. */
  private static final int SPEED_SEEDS = 60;

  @Spec private CommandSpec spec;

  @ArgGroup(multiplicity = "0..1")
  private Mode mode = new Mode();

  @Option(
      names = "--from",
      paramLabel = "S",
      description = "With --seeds, the first seed (default: random).")
  private @Nullable Long from;

  @Option(
      names = "--threads",
      paramLabel = "T",
      description =
          "With --seeds, the number of clusters to run in parallel (default: the number of "
              + "processors).")
  private @Nullable Integer threads;

  @Option(names = "--json", description = "Print only the result, as one JSON object.")
  private boolean json;

  /** The mutually exclusive modes. */
  private static final class Mode {
    @Option(
        names = "--seeds",
        paramLabel = "N",
        description = "Run N consecutive seeds (default: 100).")
    private long seeds = 100;

    @Option(
        names = "--seed",
        paramLabel = "S",
        description = "Replay one seed and print its trace.")
    private @Nullable Long seed;

    @Option(
        names = "--shrink",
        paramLabel = "S",
        description = "Search for a minimal run that still violates the same invariant.")
    private @Nullable Long shrink;

    @Option(
        names = "--speed",
        description =
            "Measure simulation speed for five members on one core, in CPU time, including "
                + "invariant checks.")
    private boolean speed;
  }

  @Override
  public Integer call() throws InterruptedException {
    boolean many = mode.seed == null && mode.shrink == null && !mode.speed;
    if (!many && (from != null || threads != null)) {
      throw new IllegalArgumentException("--from and --threads can only be used with --seeds");
    }
    PrintWriter out = spec.commandLine().getOut();
    if (mode.seed != null) {
      return one(mode.seed, Simulation.replay(mode.seed, json ? null : out::println));
    }
    if (mode.shrink != null) {
      PrintWriter err = spec.commandLine().getErr();
      Consumer<String> step = json ? line -> {} : err::println;
      return one(mode.shrink, Simulation.shrink(mode.shrink, step, json ? null : out::println));
    }
    return mode.speed ? speed() : campaign();
  }

  private int one(long seed, Optional<FailedSeed> broken) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(SimulateJson.one(seed, broken.orElse(null)));
    } else if (broken.isEmpty()) {
      out.println("seed " + seed + " passed.");
    }
    out.flush();
    broken.ifPresent(failure -> {
      throw failed(failure.toString() + ".");
    });
    return ExitCode.DONE.number();
  }

  private int speed() {
    Simulation.Speeds shipped =
        measured("default timeouts", true, WARM_UP_SECONDS, MEASURED_SECONDS);
    Simulation.Speeds drawn =
        measured("randomized timeouts", false, SECOND_WARM_UP_SECONDS, MEASURED_SECONDS);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(SimulateJson.speed(shipped, drawn));
    } else {
      out.printf(
          Locale.ROOT,
          "5 members, one core, faults and all checks enabled, in CPU time; each round "
              + "runs the same %d seeds:%n",
          SPEED_SEEDS);
      print("with default timeouts", shipped, out);
      print("with randomized, mostly shorter timeouts", drawn, out);
    }
    out.flush();
    int code = finished(shipped.fastest().report());
    return code == 0 ? finished(drawn.fastest().report()) : code;
  }

  private Simulation.Speeds measured(
      String what, boolean shippedTimeouts, double warmUpSeconds, double seconds) {
    if (!json) {
      PrintWriter err = spec.commandLine().getErr();
      err.printf(
          Locale.ROOT,
          "With %s: warming up for %.0f s of CPU time, then measuring for %.0f s%n",
          what,
          warmUpSeconds,
          seconds);
      err.flush();
    }
    return Simulation.speed(SPEED_SEEDS, shippedTimeouts, warmUpSeconds, seconds);
  }

  private static void print(String how, Simulation.Speeds speeds, PrintWriter out) {
    Simulation.Speed fastest = speeds.fastest();
    out.printf(
        Locale.ROOT,
        "  %,6.0f x real time, %,d events/s in the fastest of %d rounds, %,.0f x in "
            + "the median round, %s (%.2f cluster-hours per round)%n",
        fastest.timesRealTime(),
        Math.round(fastest.eventsPerSecond()),
        speeds.rounds().size(),
        speeds.median().timesRealTime(),
        how,
        fastest.report().clusterHours());
  }

  long firstSeed() {
    return from != null ? from : ThreadLocalRandom.current().nextLong(1L << 40);
  }

  private int campaign() throws InterruptedException {
    int chosenThreads = threads != null ? threads : Runtime.getRuntime().availableProcessors();
    long first = firstSeed();
    Campaign campaign = new Campaign(new Simulation.Options(mode.seeds, first, chosenThreads));
    SimulateProgress progress =
        new SimulateProgress(
            mode.seeds, first, spec.commandLine().getOut(), spec.commandLine().getErr(), json);
    Thread shutdownHook =
        new Thread(
            () -> {
              campaign.stop();
              progress.finish(campaign.report(), true);
            },
            "shutdownHook");
    Runtime.getRuntime().addShutdownHook(shutdownHook);
    progress.begin(chosenThreads);
    Report report = campaign.run(progress);
    if (ShutdownHooks.remove(shutdownHook)) {
      progress.finish(report, false);
    }
    return finished(report);
  }

  private static int finished(Report report) {
    if (report.failed() == 0) {
      return ExitCode.DONE.number();
    }
    throw failed(
        report.failed()
            + " of "
            + report.seeds()
            + " seeds failed; first failure: "
            + report.failures().getFirst()
            + ".");
  }

  private static Failure failed(String message) {
    return new Failure(ExitCode.FAILED, Faq.SEED_FAILED, message, null);
  }
}
