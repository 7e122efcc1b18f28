package dev.balsa.bench.etcd;

/**
 * A metric on which the servers are compared.
 *
 * @param target the target ratio of Balsa's result to etcd's result, or {@link #NO_TARGET}
 */
record ComparedMetric(String title, double target, boolean higherIsBetter) {
  static final double NO_TARGET = Double.NaN;

  /** Returns a metric for which higher is better. */
  static ComparedMetric rate(String title) {
    return new ComparedMetric(title, NO_TARGET, true);
  }

  /** Returns a metric for which lower is better. */
  static ComparedMetric cost(String title) {
    return new ComparedMetric(title, NO_TARGET, false);
  }

  ComparedMetric withTarget(double ratio) {
    return new ComparedMetric(title, ratio, higherIsBetter);
  }

  String verdict(double ratio) {
    if (Double.isNaN(target)) {
      return "";
    }
    return (higherIsBetter ? ratio >= target : ratio <= target) ? "reached" : "missed";
  }
}
