package dev.balsa.opentelemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.TestCluster;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.data.EventData;
import io.opentelemetry.sdk.trace.data.SpanData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@BalsaTest(members = 3)
class BalsaTracingTest {
  @RegisterExtension
  static final OpenTelemetryExtension TELEMETRY = OpenTelemetryExtension.create();

  @Test
  void aWriteIsAChildOfTheCallersSpanWithItsThreeEvents(TestCluster cluster) {
    BalsaMember follower = traced(cluster.member(cluster.leader() % 3 + 1));
    Span parent = TELEMETRY.getOpenTelemetry().getTracer("test").spanBuilder("order").startSpan();

    Runnable write = () -> follower.counter("hits").add(1);
    Context.current().with(parent).wrap(write).run();

    assertThat(TELEMETRY.getSpans()).extracting(SpanData::getName).containsExactly("Add");
    SpanData span = TELEMETRY.getSpans().getFirst();
    assertThat(span.getParentSpanContext()).isEqualTo(parent.getSpanContext());
    assertThat(span.getEvents())
        .extracting(EventData::getName)
        .containsExactly("sent", "committed", "applied");
    assertThat(span.getAttributes().get(AttributeKey.longKey("balsa.log.index")))
        .isEqualTo(follower.status().appliedIndex());
  }

  @Test
  void aWriteWithoutAMajorityIsAnErrorThatWasOnlySent(TestCluster cluster) {
    BalsaMember leader = traced(cluster.member(cluster.leader()));
    leader.counter("hits").add(1);
    cluster.isolate(cluster.leader());

    assertThatThrownBy(() -> leader.counter("hits").add(1))
        .isInstanceOf(RequestFailedException.class);

    SpanData span = TELEMETRY.getSpans().getLast();
    assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
    assertThat(span.getAttributes().get(AttributeKey.stringKey("error.type")))
        .isEqualTo("UnknownOutcomeException");
    assertThat(span.getEvents()).extracting(EventData::getName).containsOnly("sent");
  }

  @Test
  void anObserverThatThrowsDisturbsNeitherTheRequestNorTheTrace(TestCluster cluster) {
    cluster
        .member(1)
        .observe(operation ->
            failure -> {
              throw new IllegalStateException("on purpose");
            });
    DistributedCounter hits = traced(cluster.member(1)).counter("hits");

    assertThat(hits.addAndGet(2)).isEqualTo(2);
    assertThat(hits.get()).isEqualTo(2);

    assertThat(TELEMETRY.getSpans()).extracting(SpanData::getName).containsExactly("Add", "Read");
  }

  @Test
  void aClientsWriteIsAChildOfTheCallersSpan(TestCluster cluster) {
    Balsa client = cluster.client();
    client.observe(new BalsaTracing(TELEMETRY.getOpenTelemetry()));
    Span parent = TELEMETRY.getOpenTelemetry().getTracer("test").spanBuilder("order").startSpan();

    Runnable write = () -> client.counter("hits").add(1);
    Context.current().with(parent).wrap(write).run();

    assertThat(TELEMETRY.getSpans()).extracting(SpanData::getName).containsExactly("Add");
    assertThat(TELEMETRY.getSpans().getFirst().getParentSpanContext())
        .isEqualTo(parent.getSpanContext());
  }

  private static BalsaMember traced(BalsaMember member) {
    member.observe(new BalsaTracing(TELEMETRY.getOpenTelemetry()));
    return member;
  }
}
