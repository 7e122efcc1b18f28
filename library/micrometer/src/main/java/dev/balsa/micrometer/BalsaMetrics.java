package dev.balsa.micrometer;

import dev.balsa.Balsa;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.telemetry.Metric;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the metrics of a member or a client to Micrometer.
 *
 * {@snippet :
 * new BalsaMetrics(balsa).bindTo(io.micrometer.core.instrument.Metrics.globalRegistry);
 * }
 *
 * <p>The timer {@code balsa.requests} has the tags {@code operation} and {@code outcome} ({@code
 * success}, {@code rejected} or {@code unknown}). The instance's {@linkplain Balsa#metrics counters
 * and gauges} are published too. Those of a member's node and store have the same names in
 * Prometheus as the server's. Thread-safe.
 */
public final class BalsaMetrics implements MeterBinder {
  private final Balsa balsa;
  private final Tags tags;

  /**
   * Creates a binder.
   *
   * @param balsa the member or client
   * @param tags alternating tag names and values, for an application with several instances
   * @throws IllegalArgumentException if the last name has no value
   */
  public BalsaMetrics(Balsa balsa, String... tags) {
    this.balsa = balsa;
    this.tags = Tags.of(tags);
  }

  /**
   * Registers the metrics. Call it once per registry; a second call would count each request twice.
   *
   * @param registry the registry
   */
  @Override
  public void bindTo(MeterRegistry registry) {
    balsa.metrics().forEach(metric -> register(metric, registry));
    var timers =
        Timer.builder("balsa.requests")
            .description("Latency of data structure requests.")
            .tags(tags)
            .withRegistry(registry);
    balsa.observe(operation -> {
      Timer.Sample sample = Timer.start(registry);
      return failure ->
          sample.stop(timers.withTags("operation", operation, "outcome", outcome(failure)));
    });
  }

  private void register(Metric metric, MeterRegistry registry) {
    // Micrometer references the measured object weakly, so it must not be the metric.
    ToDoubleFunction<Balsa> value = _ -> (double) metric.value().getAsLong();
    Tags all =
        tags.and(
            metric.tags().entrySet().stream()
                .map(tag -> Tag.of(tag.getKey(), tag.getValue()))
                .toList());
    if (metric.isCounter()) {
      FunctionCounter.builder(metric.name(), balsa, value)
          .description(metric.description())
          .tags(all)
          .register(registry);
    } else {
      Gauge.builder(metric.name(), balsa, value)
          .description(metric.description())
          .tags(all)
          .register(registry);
    }
  }

  private static String outcome(@Nullable RequestFailedException failure) {
    return switch (failure) {
      case null -> "success";
      case RejectedException _ -> "rejected";
      case UnknownOutcomeException _ -> "unknown";
    };
  }
}
