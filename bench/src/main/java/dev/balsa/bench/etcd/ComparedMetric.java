package dev.balsa.bench.etcd;

/**
 * A metric on which the servers are compared.
 *
 * @param target the target ratio of Balsa's result to etcd's result, or {@link #NO_TARGET}
 */
record ComparedMetric(String title, double target, boolean higherIsBetter, Aspect aspect) {
  static final double NO_TARGET = Double.NaN;

  /** A result has its own row, in which the other aspects are columns. */
  enum Aspect {
    RESULT,
    MEDIAN_LATENCY,
    CPU_TIME
  }

  /** Returns a metric for which higher is better. */
  static ComparedMetric rate(String title) {
    return new ComparedMetric(title, NO_TARGET, true, Aspect.RESULT);
  }

  /** Returns a metric for which lower is better. */
  static ComparedMetric cost(String title) {
    return new ComparedMetric(title, NO_TARGET, false, Aspect.RESULT);
  }

  ComparedMetric withTarget(double ratio) {
    return new ComparedMetric(title, ratio, higherIsBetter, aspect);
  }

  ComparedMetric withAspect(Aspect other) {
    return new ComparedMetric(title, target, higherIsBetter, other);
  }

  String verdict(double ratio) {
    if (Double.isNaN(target)) {
      return "";
    }
    return (higherIsBetter ? ratio >= target : ratio <= target) ? "reached" : "missed";
  }
}
