package dev.balsa.bench.far;

import dev.balsa.bench.framework.BarChart;
import dev.balsa.bench.framework.Row;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the results with their limits, with etcd and with their targets. Not thread-safe. */
final class Report {
  private final Map<Figure, Map<Subject, Result>> results = new EnumMap<>(Figure.class);
  private final Map<Figure, Conditions> conditions = new EnumMap<>(Figure.class);
  private final boolean warmedUp;

  /** A bound on a ratio, which is NaN if it was not measured. */
  private record Target(double ratio, boolean isMinimum, double bound, String base) {
    static Target atMost(double ratio, double bound, String base) {
      return new Target(ratio, false, bound, base);
    }

    boolean isMet() {
      return isMinimum ? ratio >= bound : ratio <= bound;
    }

    String text() {
      return (isMinimum ? ">= " : "<= ") + bound + " x " + base;
    }
  }

  Report(boolean warmedUp) {
    this.warmedUp = warmedUp;
  }

  /** Adds a result. Its targets apply only if the conditions are the scenario's standard ones. */
  void add(Subject subject, Conditions actual, Result result) {
    Figure figure = result.figure();
    results.computeIfAbsent(figure, _ -> new EnumMap<>(Subject.class)).put(subject, result);
    conditions.put(figure, actual);
  }

  List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    for (Map<Subject, Result> bySubject : results.values()) {
      Result etcd = bySubject.get(Subject.ETCD);
      double etcdValue = etcd != null && isValid(etcd) ? etcd.value() : Double.NaN;
      bySubject.forEach((subject, result) ->
          rows.add(row(subject, result, subject == Subject.ETCD ? Double.NaN : etcdValue)));
    }
    return rows;
  }

  private Row row(Subject subject, Result result, double etcd) {
    Figure figure = result.figure();
    boolean standard = figure.scenario.standard().equals(conditions.get(figure));
    List<Target> targets = standard && subject != Subject.ETCD ? targets(result, etcd) : List.of();
    String targetText = targets.stream().map(Target::text).collect(Collectors.joining(", "));
    Result.Traffic traffic = result.traffic();
    String note =
        Stream.of(result.problem(), result.note())
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining("; "));
    return new Row()
        .add("figure", "figure", figure.title)
        .add("system", "system", label(subject, figure))
        .addJson("system", subject.toString())
        .addJson("warm", isWarm(subject, figure))
        .add("value", "value", result.value(), 2)
        .add("unit", "unit", figure.unit)
        .add("limit", "limit", result.limit(), 2)
        .add("toLimit", "to limit", result.value() / result.limit(), 2)
        .add("toEtcd", "to etcd", result.value() / etcd, 2)
        .add("target", "target", targetText)
        .add("met", "met", verdict(result, targets))
        .add("requests", "requests", traffic.succeeded())
        .add("failed", "failed", traffic.failed())
        .add("wireMegabytes", "wire MB", traffic.wireBytes() / 1e6, 2)
        .add("usefulMegabytes", "useful MB", traffic.usefulBytes() / 1e6, 2)
        .add("note", "note", note);
  }

  private static List<Target> targets(Result result, double etcd) {
    double toLimit = result.value() / result.limit();
    double toReference = result.value() / result.reference();
    double toEtcd = result.value() / etcd;
    return switch (result.figure()) {
      case FOLLOWER_PUT ->
          List.of(Target.atMost(toLimit, 1.1, "limit"), Target.atMost(toEtcd, 0.55, "etcd"));
      case LEADER_PUT -> List.of();
      case FOLLOWER_READ, LEADER_READS -> List.of(Target.atMost(toLimit, 1.1, "limit"));
      case SLOW_SYNCS -> List.of(Target.atMost(toReference, 0.4, "slow sync"));
      case TAIL -> List.of(Target.atMost(toReference, 1.5, "p50"));
      case FULL_LINK -> List.of(new Target(toLimit, true, 0.9, "limit"));
      case CATCH_UP -> List.of(Target.atMost(toEtcd, 1.5, "etcd"));
    };
  }

  /** Returns a word for each target. */
  private static String verdict(Result result, List<Target> targets) {
    return targets.stream()
        .map(target -> {
          if (!isValid(result)) {
            return "no";
          }
          return Double.isNaN(target.ratio()) ? "unknown" : target.isMet() ? "yes" : "no";
        })
        .collect(Collectors.joining(", "));
  }

  private static boolean isValid(Result result) {
    return result.traffic().failed() == 0
        && result.problem().isEmpty()
        && !Double.isNaN(result.value());
  }

  /** A server that catches up is a new process. */
  private boolean isWarm(Subject subject, Figure figure) {
    return warmedUp && (subject == Subject.LIBRARY || figure != Figure.CATCH_UP);
  }

  private String label(Subject subject, Figure figure) {
    return subject + (isWarm(subject, figure) ? ", warm" : ", cold");
  }

  /** Returns a panel for each figure, with a line at its limit. */
  BarChart chart() {
    BarChart chart =
        new BarChart(
            "Three members with network delay and slow disks",
            "The dashed line is the best that the network and the disk allow. Syncs can be delayed"
                + " only for the library.");
    results.forEach((figure, bySubject) -> {
      String direction = figure == Figure.FULL_LINK ? ", higher is better" : ", lower is better";
      long nanos = conditions.getOrDefault(figure, Conditions.LOCAL).roundTrip().toNanos();
      String millis = BigDecimal.valueOf(nanos, 6).stripTrailingZeros().toPlainString();
      String heading = figure.title + "; round trip " + millis + " ms";
      BarChart.Panel panel = chart.panel(heading, figure.unit + direction);
      bySubject.forEach((subject, result) ->
          panel
              .bar(
                  label(subject, figure),
                  subject.toString(),
                  isValid(result) ? result.value() : Double.NaN)
              .reference("limit", result.limit()));
    });
    return chart;
  }
}
