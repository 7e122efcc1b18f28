package dev.balsa.micrometer;

import dev.balsa.Balsa;
import dev.balsa.node.Counter;
import dev.balsa.node.RequestException;
import dev.balsa.telemetry.MemberGauge;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the metrics of a member: each {@link Counter}, each {@link MemberGauge}, and the timer
 * {@code balsa.requests} with the tags {@code operation} and {@code outcome} ({@code done}, {@code
 * not-done}, {@code unknown}). Prometheus shows counters and gauges under the names that the server
 * has. Spring Boot binds this when it is a bean. Safe for use by many threads.
 */
public final class BalsaMetrics implements MeterBinder {
  private final Balsa balsa;
  private final Tags tags;

  /**
   * The metrics of a member.
   *
   * @param tags names and values in turn, for a program with several members
   * @throws IllegalArgumentException if the last name has no value
   */
  public BalsaMetrics(Balsa balsa, String... tags) {
    this.balsa = balsa;
    this.tags = Tags.of(tags);
  }

  /** Call it once for each registry; a second call would count each request twice. */
  @Override
  public void bindTo(MeterRegistry registry) {
    for (Counter counter : Counter.values()) {
      FunctionCounter.builder(
              name(counter), balsa, member -> (double) member.raftNode().count(counter))
          .description(counter.description())
          .tags(tags)
          .register(registry);
    }
    for (MemberGauge gauge : MemberGauge.values()) {
      Gauge.builder(name(gauge), balsa, member -> read(gauge, member))
          .description(gauge.description())
          .tags(tags)
          .register(registry);
    }
    var timers =
        Timer.builder("balsa.requests")
            .description("Requests of the structures, from the call to the answer.")
            .tags(tags)
            .withRegistry(registry);
    balsa.observe(operation -> {
      Timer.Sample sample = Timer.start(registry);
      return failure ->
          sample.stop(timers.withTags("operation", operation, "outcome", outcome(failure)));
    });
  }

  private static double read(MemberGauge gauge, Balsa member) {
    return (double)
        gauge.read(member.status(), member.store().view(), member.memberSettings().store());
  }

  private static String name(Enum<?> metric) {
    return "balsa." + metric.name().toLowerCase(Locale.ROOT).replace('_', '.');
  }

  private static String outcome(@Nullable Throwable failure) {
    if (failure == null) {
      return "done";
    }
    return failure instanceof RequestException.Unknown ? "unknown" : "not-done";
  }
}
