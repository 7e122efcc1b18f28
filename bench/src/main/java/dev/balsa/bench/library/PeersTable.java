package dev.balsa.bench.library;

import dev.balsa.bench.framework.BarChart;
import dev.balsa.bench.framework.Row;
import dev.balsa.bench.framework.Samples;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/** Computes the results of {@code bin/bench peers} from the turns that count. */
final class PeersTable {
  /**
   * Each covers all writes, because a median of the turns would omit what happens in only some of
   * them, such as snapshots.
   */
  private enum Metric {
    THROUGHPUT("writesPerSecond", "writes/s", "", 0),
    P50("p50Micros", "p50", " µs", 0),
    P99("p99Micros", "p99", " µs", 0),
    CPU("cpuMicrosPerOperation", "CPU", " µs/op", 1);

    private final String key;
    private final String heading;
    private final String unit;
    private final int decimals;

    Metric(String key, String heading, String unit, int decimals) {
      this.key = key;
      this.heading = heading;
      this.unit = unit;
      this.decimals = decimals;
    }

    /** Returns NaN if no turn counts. */
    double of(List<Turn> turns) {
      List<Turn> warm = warm(turns);
      double writes = sum(warm, Turn::writes);
      return switch (this) {
        case THROUGHPUT -> writes / sum(warm, Turn::seconds);
        case P50 -> Turn.micros(warm, 50);
        case P99 -> Turn.micros(warm, 99);
        case CPU -> 1e6 * sum(warm, turn -> turn.cpuSeconds() - turn.compilerSeconds()) / writes;
      };
    }

    /** Returns NaN unless both peers have a result, because the missing one might be the better. */
    double ofBetterPeer(Map<PeerLibrary, List<Turn>> libraries) {
      double jgroups = of(libraries.getOrDefault(PeerLibrary.JGROUPS, List.of()));
      double jraft = of(libraries.getOrDefault(PeerLibrary.JRAFT, List.of()));
      return this == THROUGHPUT ? Math.max(jgroups, jraft) : Math.min(jgroups, jraft);
    }
  }

  private final Map<Integer, Map<PeerLibrary, List<Turn>>> levels = new TreeMap<>();

  void add(PeerLibrary library, int outstanding, Turn turn) {
    levels
        .computeIfAbsent(outstanding, _ -> new EnumMap<>(PeerLibrary.class))
        .computeIfAbsent(library, _ -> new ArrayList<>())
        .add(turn);
  }

  /** Returns a row for each level and library. */
  List<Row> results() {
    List<Row> rows = new ArrayList<>();
    levels.forEach((level, libraries) ->
        libraries.forEach((library, turns) -> rows.add(result(level, library, turns))));
    return rows;
  }

  private static Row result(int level, PeerLibrary library, List<Turn> turns) {
    Row row = row("result", level, library);
    for (Metric metric : Metric.values()) {
      row.add(metric.key, metric.heading + metric.unit, metric.of(turns), metric.decimals);
    }
    List<Turn> warm = warm(turns);
    Samples rates = samples(warm, turn -> turn.writes() / turn.seconds());
    // Of all turns, so that it explains why some do not count.
    double compilers = sum(turns, Turn::compilerSeconds) / sum(turns, Turn::cpuSeconds);
    return row.add("writesPerSecondMin", "slowest turn", rates.min(), 0)
        .add("writesPerSecondMax", "fastest turn", rates.max(), 0)
        .add("snapshots", "snapshots", sum(warm, Turn::snapshots), 0)
        .add("compilerPercent", "compilers %", 100 * compilers, 1)
        .add("turnsCounted", "turns counted", warm.size())
        .add("turns", "of", turns.size());
  }

  /** Returns Balsa's results divided by those of the peer that is better in each metric. */
  List<Row> ratios() {
    List<Row> rows = new ArrayList<>();
    levels.forEach((level, libraries) ->
        libraries.forEach((library, turns) -> {
          if (library.isBalsa()) {
            Row row = row("ratio", level, library);
            for (Metric metric : Metric.values()) {
              double ratio = metric.of(turns) / metric.ofBetterPeer(libraries);
              row.add(metric.key, metric.heading, ratio, 2);
            }
            rows.add(row);
          }
        }));
    return rows;
  }

  /** Names the rows that have no figures. */
  List<String> withoutWarmTurn() {
    List<String> names = new ArrayList<>();
    levels.forEach((level, libraries) ->
        libraries.forEach((library, turns) -> {
          if (warm(turns).isEmpty()) {
            names.add(library.title() + " at " + label(level));
          }
        }));
    return names;
  }

  BarChart chart(String conditions) {
    BarChart chart = new BarChart("Balsa and other Raft libraries for Java", conditions);
    addBars(chart.panel("Throughput", "ratio, higher is better"), Metric.THROUGHPUT);
    addBars(chart.panel("CPU time per write", "ratio, lower is better"), Metric.CPU);
    return chart;
  }

  private void addBars(BarChart.Panel panel, Metric metric) {
    panel.reference("the better of JGroups-raft and SOFAJRaft", 1);
    levels.forEach((level, libraries) ->
        libraries.forEach((library, turns) ->
            panel.bar(
                label(level), library.title(), metric.of(turns) / metric.ofBetterPeer(libraries))));
  }

  private static Row row(String kind, int level, PeerLibrary library) {
    return new Row()
        .addJson("kind", kind)
        .add("outstanding", "outstanding", level)
        .add("name", "library", library.title());
  }

  private static String label(int level) {
    return String.format(Locale.ROOT, "%,d outstanding", level);
  }

  private static List<Turn> warm(List<Turn> turns) {
    return turns.stream().filter(Turn::isWarm).toList();
  }

  private static double sum(List<Turn> turns, ToDoubleFunction<Turn> value) {
    return turns.stream().mapToDouble(value).sum();
  }

  private static Samples samples(List<Turn> turns, ToDoubleFunction<Turn> value) {
    Samples samples = new Samples();
    for (int i = 0; i < turns.size(); i++) {
      samples.add(i, value.applyAsDouble(turns.get(i)));
    }
    return samples;
  }
}
