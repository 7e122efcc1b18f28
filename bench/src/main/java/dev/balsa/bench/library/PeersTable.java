package dev.balsa.bench.library;

import dev.balsa.bench.framework.Row;
import dev.balsa.bench.framework.Samples;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Collects the JSON rows of {@link ClusterBench} by library, and computes medians and ratios. */
final class PeersTable {
  private static final JsonMapper MAPPER = new JsonMapper();

  private record Metric(String key, String name, String unit) {}

  private record Series(String library, int outstanding, Metric metric) {}

  private static final List<Metric> METRICS =
      List.of(
          new Metric("writesPerSecond", "writes/s", ""),
          new Metric("p50Micros", "p50", " µs"),
          new Metric("p99Micros", "p99", " µs"),
          new Metric("cpuMicrosPerOperation", "CPU", " µs/op"),
          new Metric("peakMemoryMiB", "peak", " MiB"));

  private final Map<Series, Samples> samples = new HashMap<>();
  private final Set<Integer> outstanding = new TreeSet<>();

  void add(String library, int round, String json) {
    JsonNode row = MAPPER.readTree(json);
    int clients = row.path("outstanding").asInt();
    outstanding.add(clients);
    for (Metric metric : METRICS) {
      samples(library, clients, metric).add(round, row.path(metric.key).asDouble(Double.NaN));
    }
  }

  /** Returns a row for each number of outstanding writes that was measured. */
  List<Row> medians(String library) {
    return rows(library, false, (clients, metric) -> samples(library, clients, metric));
  }

  /** Returns the medians of a library's results divided by those of another in the same round. */
  List<Row> ratios(String library, String baseline) {
    return rows(
        library + " : " + baseline,
        true,
        (clients, metric) ->
            samples(library, clients, metric).dividedBy(samples(baseline, clients, metric)));
  }

  private List<Row> rows(String name, boolean ratios, BiFunction<Integer, Metric, Samples> series) {
    List<Row> rows = new ArrayList<>();
    for (int clients : outstanding) {
      if (!Double.isNaN(series.apply(clients, METRICS.getFirst()).median())) {
        Row row = new Row().add("name", "", name).add("outstanding", "outstanding", clients);
        for (Metric metric : METRICS) {
          String heading = ratios ? metric.name : metric.name + metric.unit;
          row.add(metric.key, heading, series.apply(clients, metric).median(), ratios ? 2 : 0);
        }
        rows.add(row);
      }
    }
    return rows;
  }

  private Samples samples(String library, int clients, Metric metric) {
    return samples.computeIfAbsent(new Series(library, clients, metric), _ -> new Samples());
  }
}
