package dev.balsa.bench.etcd;

/**
 * A metric on which the servers are compared.
 *
 * @param target the target ratio of Balsa's result to etcd's result, or {@link #NO_TARGET}
 */
record Metric(String title, double target, boolean higherIsBetter) {
  static final double NO_TARGET = Double.NaN;

  /** Returns a metric for which higher is better. */
  static Metric rate(String title) {
    return new Metric(title, NO_TARGET, true);
  }

  /** Returns a metric for which lower is better. */
  static Metric cost(String title) {
    return new Metric(title, NO_TARGET, false);
  }

  Metric withTarget(double ratio) {
    return new Metric(title, ratio, higherIsBetter);
  }

  String verdict(double ratio) {
    if (Double.isNaN(target)) {
      return "";
    }
    return (higherIsBetter ? ratio >= target : ratio <= target) ? "reached" : "missed";
  }
}
