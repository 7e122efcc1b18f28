package dev.balsa.opentelemetry;

import dev.balsa.exception.RequestFailedException;
import dev.balsa.telemetry.RequestObserver;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Creates an OpenTelemetry span for each request of a member or a client.
 *
 * {@snippet :
 * balsa.observe(new BalsaTracing(io.opentelemetry.api.GlobalOpenTelemetry.get()));
 * }
 *
 * <p>The parent is the calling thread's current span. A member's write has the events {@code sent},
 * {@code committed} and {@code applied}, repeated for each retry, and the attribute {@code
 * balsa.log.index}. Keys and values are never recorded. The other attributes follow OpenTelemetry's
 * database conventions. Thread-safe.
 */
public final class BalsaTracing implements RequestObserver {
  private final Tracer tracer;

  /**
   * Creates an observer.
   *
   * @param openTelemetry provides the tracer {@code dev.balsa}
   */
  public BalsaTracing(OpenTelemetry openTelemetry) {
    this.tracer = openTelemetry.getTracer("dev.balsa");
  }

  @Override
  public Observation begin(String operation) {
    return new RequestSpan(
        tracer
            .spanBuilder(operation)
            .setSpanKind(SpanKind.CLIENT)
            .setAttribute("db.system.name", "balsa")
            .setAttribute("db.operation.name", operation)
            .setStartTimestamp(Instant.now())
            .startSpan());
  }

  /**
   * The commit event is recorded after the fact with an explicit timestamp, so all timestamps use
   * the same clock.
   */
  private record RequestSpan(Span span) implements Observation {
    @Override
    public void sent() {
      span.addEvent("sent", Instant.now());
    }

    @Override
    public void applied(long index, long sinceCommitNanos) {
      Instant now = Instant.now();
      span.setAttribute("balsa.log.index", index)
          .addEvent("committed", now.minusNanos(sinceCommitNanos))
          .addEvent("applied", now);
    }

    @Override
    public void ended(@Nullable RequestFailedException failure) {
      if (failure != null) {
        span.setAttribute("error.type", failure.getClass().getSimpleName())
            .setStatus(StatusCode.ERROR, String.valueOf(failure.getMessage()));
      }
      span.end(Instant.now());
    }
  }
}
