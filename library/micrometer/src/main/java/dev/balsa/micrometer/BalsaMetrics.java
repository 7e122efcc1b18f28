package dev.balsa.micrometer;

import dev.balsa.BalsaMember;
import dev.balsa.internal.member.EmbeddedMember;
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
 * Publishes a member's metrics: each {@link Counter}, each {@link MemberGauge}, and the timer
 * {@code balsa.requests} with the tags {@code operation} and {@code outcome} ({@code done}, {@code
 * not-done}, {@code unknown}). In Prometheus, counters and gauges have the same names as the
 * server's. Spring Boot binds this automatically if it is a bean. Thread-safe.
 */
public final class BalsaMetrics implements MeterBinder {
  private final EmbeddedMember balsa;
  private final Tags tags;

  /**
   * Creates a binder for the given member.
   *
   * @param tags alternating tag names and values, for an application with several members
   * @throws IllegalArgumentException if the last name has no value
   */
  public BalsaMetrics(BalsaMember balsa, String... tags) {
    this.balsa = (EmbeddedMember) balsa;
    this.tags = Tags.of(tags);
  }

  /**
   * Registers the metrics. Call it once per registry; a second call would count each request twice.
   */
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
            .description("Latency of data structure requests.")
            .tags(tags)
            .withRegistry(registry);
    balsa.observe(operation -> {
      Timer.Sample sample = Timer.start(registry);
      return failure ->
          sample.stop(timers.withTags("operation", operation, "outcome", outcome(failure)));
    });
  }

  private static double read(MemberGauge gauge, EmbeddedMember member) {
    return (double)
        gauge.read(member.raftNode().status(), member.store().view(), member.memberSettings().store());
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
