package dev.balsa.bench.etcd;

import dev.balsa.bench.framework.BarChart;
import dev.balsa.bench.framework.Measurement;
import dev.balsa.bench.framework.Row;
import dev.balsa.bench.framework.Samples;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The results of all servers in all rounds, relative to one of the servers. */
final class Comparison {
  private record Key(String part, ComparedMetric metric, String server) {}

  private final Map<Key, Samples> results = new LinkedHashMap<>();
  private final Map<Key, Samples> latencies = new HashMap<>();
  private final Map<Key, Samples> cpuTimes = new HashMap<>();
  private final String baseline;

  Comparison(String baseline) {
    this.baseline = baseline;
  }

  void add(String part, ComparedMetric metric, String server, int round, double value) {
    results.computeIfAbsent(new Key(part, metric, server), _ -> new Samples()).add(round, value);
  }

  /** Adds a rate whose row also compares the median latency and the CPU time per operation. */
  void add(String part, ComparedMetric rate, String server, int round, Measurement measured) {
    add(part, rate, server, round, measured.perSecond());
    Key key = new Key(part, rate, server);
    latencies.computeIfAbsent(key, _ -> new Samples()).add(round, measured.micros(50));
    cpuTimes.computeIfAbsent(key, _ -> new Samples()).add(round, measured.cpuMicros());
  }

  /** Returns the medians of each metric, and the spread of the ratios within a round. */
  List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    for (Key key : compared()) {
      Samples ratios = ratios(results, key);
      ComparedMetric metric =
          baseline.equals(Programs.ETCD)
              ? key.metric
              : key.metric.withTarget(ComparedMetric.NO_TARGET);
      Row row =
          new Row()
              .add("part", "part", key.part)
              .add("metric", "metric", metric.title())
              .add("server", "server", key.server)
              .add("value", "result", samples(results, key, key.server).median(), 0)
              .add("baseline", baseline, samples(results, key, baseline).median(), 0)
              .add("ratio", "ratio", ratios.median(), 2)
              .add("min", "min", ratios.min(), 2)
              .add("max", "max", ratios.max(), 2);
      if (latencies.containsKey(key)) {
        row.add("latencyRatio", "p50 ratio", ratios(latencies, key).median(), 2)
            .add("cpuRatio", "CPU ratio", ratios(cpuTimes, key).median(), 2);
      }
      rows.add(
          row.add("target", "target", metric.target(), 2)
              .add("verdict", "verdict", metric.verdict(ratios.median())));
    }
    return rows;
  }

  /** Draws the median ratios, in a panel for each part and direction. */
  void draw(BarChart chart) {
    Map<String, BarChart.Panel> panels = new HashMap<>();
    for (Key key : compared()) {
      String unit = "ratio, " + (key.metric.higherIsBetter() ? "higher" : "lower") + " is better";
      BarChart.Panel panel =
          panels.computeIfAbsent(key.part + unit, _ -> chart.panel(key.part, unit));
      panel.reference(baseline, 1);
      panel.bar(key.metric.title(), key.server, ratios(results, key).median());
    }
  }

  /** Returns the results of the other servers, or those of the baseline if it ran alone. */
  private List<Key> compared() {
    List<Key> others =
        results.keySet().stream().filter(key -> !key.server.equals(baseline)).toList();
    return others.isEmpty() ? List.copyOf(results.keySet()) : others;
  }

  private Samples ratios(Map<Key, Samples> all, Key key) {
    return samples(all, key, key.server).dividedBy(samples(all, key, baseline));
  }

  private static Samples samples(Map<Key, Samples> all, Key key, String server) {
    return all.getOrDefault(new Key(key.part, key.metric, server), new Samples());
  }
}
