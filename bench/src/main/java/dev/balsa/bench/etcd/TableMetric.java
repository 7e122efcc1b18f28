package dev.balsa.bench.etcd;

import dev.balsa.bench.framework.Row;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/**
 * A metric on which a store with tables is compared with the same store in memory, and with etcd.
 * Each target is an upper bound, or NaN if there is none.
 *
 * @param max the target for the result with tables
 * @param maxOfInMemory the target for its ratio to the result in memory
 * @param maxOfEtcd the target for its ratio to etcd's result
 */
record TableMetric(String title, double max, double maxOfInMemory, double maxOfEtcd) {
  /** Returns a metric without targets. */
  static TableMetric of(String title) {
    return new TableMetric(title, Double.NaN, Double.NaN, Double.NaN);
  }

  /** Returns a copy with a target for the result. */
  TableMetric atMost(double value) {
    return new TableMetric(title, value, maxOfInMemory, maxOfEtcd);
  }

  /** Returns a copy with a target for the ratio to the store in memory. */
  TableMetric ofInMemory(double ratio) {
    return new TableMetric(title, max, ratio, maxOfEtcd);
  }

  /** Returns a copy with a target for the ratio to etcd. */
  TableMetric ofEtcd(double ratio) {
    return new TableMetric(title, max, maxOfInMemory, ratio);
  }

  /** Returns the results, their ratios and the verdict. A result that was not measured is NaN. */
  Row row(String store, double etcd, double inMemory, double tables) {
    Row row = new Row().add("store", "store", store).add("title", "metric", title);
    row.add("inMemory", "in memory", inMemory, decimals(inMemory))
        .add("tables", "tables", tables, decimals(tables))
        .add("ofInMemory", "ratio", tables / inMemory, 2);
    if (!Double.isNaN(etcd)) {
      row.add("etcd", "etcd", etcd, decimals(etcd))
          .add("ofEtcd", "ratio to etcd", tables / etcd, 2);
    }
    List<String> verdicts = new ArrayList<>();
    judge(verdicts, tables, max, "");
    judge(verdicts, tables / inMemory, maxOfInMemory, " x in memory");
    judge(verdicts, tables / etcd, maxOfEtcd, " x etcd");
    return row.add("targets", "targets", String.join("; ", verdicts));
  }

  private static int decimals(double value) {
    return value < 10 ? 2 : value < 100 ? 1 : 0;
  }

  private static void judge(List<String> verdicts, double value, double target, String unit) {
    if (!Double.isNaN(target) && !Double.isNaN(value)) {
      String bound = BigDecimal.valueOf(target).stripTrailingZeros().toPlainString();
      verdicts.add("<= " + bound + unit + (value <= target ? ": reached" : ": missed"));
    }
  }
}
