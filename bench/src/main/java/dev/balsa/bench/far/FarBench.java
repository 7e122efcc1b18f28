package dev.balsa.bench.far;

import static java.util.Objects.requireNonNull;

import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.ChartOption;
import dev.balsa.bench.framework.Row;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures three members with network delay, a limited link rate and slow syncs. */
@Command(
    name = "far",
    sortOptions = false,
    description = {
      "Measures members that are far apart or have slow disks, beside etcd.",
      "Prints each figure beside the limit that the network and the disk impose. Takes about three"
          + " minutes and needs no privileges. Each scenario has its own conditions, which the"
          + " options replace; targets apply only to these:",
      "  put         one client at a follower, then at the leader; round trip 40ms",
      "  read        one client at a follower, then 32 at the leader; round trip 40ms",
      "  slow-syncs  one writer; round trip 2ms, sync 5ms, slow syncs 2%%:50ms",
      "  tail        256 outstanding writes of 1 KiB; round trip 2ms, sync 5ms",
      "  full-link   8 MiB of outstanding writes; round trip 2ms, link rate 100mbit",
      "  catch-up    a follower that missed 130 MB; round trip 80ms",
      "A missed target does not change the exit code."
    })
public final class FarBench extends Benchmark {
  private static final String LEGEND =
      """
      limit:     the fastest round trip for a read, plus a sync for a write; the link's rate for bulk data
      wire MB:   all bytes between the members
      useful MB: the written values, once for each member that needs them
      Each connection has its own rate. TCP's window, slow start and packet loss are not simulated.
      Only the library's syncs can be delayed, so rows with slow disks omit 'balsa etcd' (server) and etcd.\
      """;

  @Option(
      names = "--scenarios",
      paramLabel = "NAME",
      split = ",",
      description = "Scenarios to run (default: all).")
  private Set<Scenario> scenarios = EnumSet.allOf(Scenario.class);

  @Option(
      names = "--systems",
      paramLabel = "NAME",
      split = ",",
      description =
          "Systems to measure: library (in this process), server ('balsa etcd') and etcd (default:"
              + " all).")
  private Set<Subject> subjects = EnumSet.allOf(Subject.class);

  @Mixin private final ConditionOptions conditions = new ConditionOptions();

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "Duration of a measurement in seconds; twice that for full-link, and four times for a p99"
              + " (default: ${DEFAULT-VALUE}).")
  private double seconds = 3;

  @Option(
      names = "--warm-up",
      paramLabel = "N",
      description =
          "Warm-up time in seconds for each system; at most 2 for etcd, which has no JIT compiler"
              + " (default: ${DEFAULT-VALUE}).")
  private double warmUpSeconds = 20;

  @Option(
      names = "--etcd",
      paramLabel = "PROGRAM",
      description = "Path to the etcd executable (default: ${DEFAULT-VALUE}).")
  private String etcd = "etcd";

  @Option(
      names = "--balsa",
      paramLabel = "PROGRAM",
      description = "Path to the balsa executable (default: ${DEFAULT-VALUE}).")
  private String balsa = CHECKOUT.resolve("balsa").toString();

  @Mixin private final ChartOption chart = new ChartOption();

  private final Map<Scenario, Calibration> calibrations = new EnumMap<>(Scenario.class);

  /** Defaults to the working directory, because the temporary one may be in memory. */
  public FarBench() {
    super(Path.of("."));
  }

  @Override
  protected boolean run(Path directory) throws Exception {
    if (!(seconds >= 0.01 && seconds <= 600 && warmUpSeconds >= 0 && warmUpSeconds <= 600)) {
      throw new IllegalArgumentException(
          "--seconds must be from 0.01 to 600, and --warm-up from 0 to 600");
    }
    calibrate(directory);
    Report report = new Report(warmUpSeconds > 0);
    // The external programs come first, so that a missing one ends the run early.
    for (Subject subject : List.copyOf(EnumSet.copyOf(subjects)).reversed()) {
      List<Scenario> supported = new ArrayList<>(calibrations.keySet());
      supported.removeIf(scenario -> !subject.supports(conditionsOf(scenario)));
      // In a used cluster, a snapshot would hold more than the follower has missed.
      boolean catchUp = supported.remove(Scenario.CATCH_UP);
      if (!supported.isEmpty() || (catchUp && subject == Subject.LIBRARY)) {
        double warmUp = subject == Subject.ETCD ? Math.min(2, warmUpSeconds) : warmUpSeconds;
        measure(subject, supported, warmUp, directory, report);
      }
      if (catchUp) {
        measure(subject, List.of(Scenario.CATCH_UP), 0, directory, report);
      }
    }
    List<Row> rows = new ArrayList<>();
    calibrations.forEach((scenario, calibration) -> rows.add(calibration.row(scenario)));
    print(rows);
    if (!json()) {
      print("");
    }
    print(report.rows());
    if (!json()) {
      print("\n" + LEGEND);
    }
    chart.write(report.chart());
    return true;
  }

  private Conditions conditionsOf(Scenario scenario) {
    return conditions.applyTo(scenario.standard());
  }

  /** Calibrates the scenarios that at least one of the systems supports. */
  private void calibrate(Path directory) throws IOException {
    Map<Conditions, Calibration> known = new HashMap<>();
    for (Scenario scenario : scenarios) {
      Conditions wanted = conditionsOf(scenario);
      if (subjects.stream().anyMatch(subject -> subject.supports(wanted))) {
        if (!known.containsKey(wanted)) {
          progress("measuring the network and the disk for " + scenario);
          known.put(wanted, Calibration.measure(wanted, directory));
        }
        calibrations.put(scenario, known.get(wanted));
      }
    }
    if (calibrations.isEmpty()) {
      throw new IllegalArgumentException(
          "only the library's syncs can be delayed; add library to --systems, or select scenarios"
              + " and options without slow disks");
    }
  }

  private void measure(
      Subject subject, List<Scenario> selected, double warmUp, Path directory, Report report)
      throws Exception {
    Path data = directory.resolve("cluster");
    progress(subject + ": starting" + (warmUp > 0 ? " and warming up" : ""));
    try (Environment environment = new Environment();
        Cluster cluster = start(subject, environment, data)) {
      Loads loads = new Loads(cluster, environment, ofSeconds(seconds));
      loads.warmUp(ofSeconds(warmUp));
      for (Scenario scenario : selected) {
        progress(subject + ": " + scenario);
        Calibration limits = requireNonNull(calibrations.get(scenario));
        for (Result result : loads.run(scenario, limits)) {
          report.add(subject, limits.conditions(), result);
          Figure figure = result.figure();
          progress(
              String.format(
                  Locale.ROOT, "  %s: %.2f %s", figure.title, result.value(), figure.unit));
        }
      }
    } finally {
      delete(data);
    }
  }

  private Cluster start(Subject subject, Environment environment, Path data) throws Exception {
    return switch (subject) {
      case LIBRARY -> new LibraryCluster(environment, data);
      case SERVER -> new ServerCluster(List.of(balsa, "etcd"), environment, data);
      case ETCD -> new ServerCluster(List.of(etcd), environment, data);
    };
  }
}
