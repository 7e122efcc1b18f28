package dev.balsa.bench.etcd;

import dev.balsa.bench.framework.BarChart;
import dev.balsa.bench.framework.Row;
import dev.balsa.bench.framework.Samples;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The results of both servers in all rounds. */
final class Comparison {
  enum Server {
    ETCD,
    BALSA
  }

  private record Results(Samples etcd, Samples balsa) {}

  private final Map<Metric, Results> results = new TreeMap<>(Metric.ORDER);

  void add(Server server, int round, Metric metric, double value) {
    Results both = results.computeIfAbsent(metric, _ -> new Results(new Samples(), new Samples()));
    (server == Server.ETCD ? both.etcd : both.balsa).add(round, value);
  }

  /**
   * Adds a panel with the medians of the given metrics, unless they were not measured.
   *
   * @param metrics that share a unit and a direction
   */
  void draw(BarChart chart, String heading, List<Metric> metrics) {
    if (results.keySet().containsAll(metrics)) {
      String direction = metrics.getFirst().higherIsBetter() ? "higher" : "lower";
      BarChart.Panel panel = chart.panel(heading, direction + " is better");
      results.forEach((metric, both) -> {
        if (metrics.contains(metric)) {
          panel.bar(metric.title(), "Balsa", both.balsa.median());
          panel.bar(metric.title(), "etcd", both.etcd.median());
        }
      });
    }
  }

  /** Returns the medians of each metric, and the spread of the ratios within a round. */
  List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    results.forEach((metric, both) -> {
      Samples ratios = both.balsa.dividedBy(both.etcd);
      rows.add(
          new Row()
              .add("name", "", metric.name())
              .add("title", "metric", metric.title())
              .add("etcd", "etcd", both.etcd.median(), 0)
              .add("balsa", "Balsa", both.balsa.median(), 0)
              .add("ratio", "ratio", ratios.median(), 2)
              .add("min", "min", ratios.min(), 2)
              .add("max", "max", ratios.max(), 2)
              .add("target", "target", metric.target(), 2)
              .add("verdict", "verdict", metric.verdict(ratios.median())));
    });
    return rows;
  }
}
