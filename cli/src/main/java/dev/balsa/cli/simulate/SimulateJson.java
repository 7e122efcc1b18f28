package dev.balsa.cli.simulate;

import dev.balsa.core.json.JsonWriter;
import dev.balsa.simulator.FailedSeed;
import dev.balsa.simulator.Report;
import dev.balsa.simulator.Simulation;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The output of {@code balsa simulate --json}. */
final class SimulateJson {
  private SimulateJson() {}

  static String one(long seed, @Nullable FailedSeed failed) {
    JsonWriter json = new JsonWriter().number("seed", seed).bool("holds", failed == null);
    if (failed != null) {
      json.text("property", failed.property()).text("detail", failed.detail());
    }
    return json.end();
  }

  static String campaign(Report report, long from, double seconds, boolean interrupted) {
    return figures(report, seconds)
        .number("from", from)
        .bool("interrupted", interrupted)
        .array("failures", report.failures().stream().map(each -> one(each.seed(), each)).toList())
        .end();
  }

  static String speed(Simulation.Speeds shipped, Simulation.Speeds drawn) {
    return new JsonWriter()
        .number("members", 5)
        .json("shippedTimeouts", figures(shipped))
        .json("drawnTimeouts", figures(drawn))
        .end();
  }

  private static String figures(Simulation.Speeds speeds) {
    Simulation.Speed fastest = speeds.fastest();
    return figures(fastest.report(), fastest.cpuSeconds())
        .number("rounds", speeds.rounds().size())
        .number("medianTimesRealTime", Math.round(speeds.median().timesRealTime()))
        .end();
  }

  private static JsonWriter figures(Report report, double seconds) {
    return new JsonWriter()
        .number("seeds", report.seeds())
        .number("failed", report.failed())
        .json("clusterHours", decimal(report.clusterHours()))
        .number("operations", report.operations())
        .number("events", report.events())
        .json("seconds", decimal(seconds))
        .number("eventsPerSecond", Math.round(report.events() / seconds))
        .number("timesRealTime", Math.round(report.clusterHours() * 3600 / seconds));
  }

  private static String decimal(double number) {
    return String.format(Locale.ROOT, "%.3f", number);
  }
}
