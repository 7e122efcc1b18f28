package dev.balsa.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.recipes.Subscription;
import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.TestCluster;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

@BalsaTest(members = 3)
class BalsaMetricsTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  @Test
  void gaugesAndCountersFollowTheMember(TestCluster cluster) {
    int leader = cluster.leader();
    new BalsaMetrics(cluster.member(leader), "part", "a").bindTo(registry);
    new BalsaMetrics(cluster.member(leader % 3 + 1), "part", "b").bindTo(registry);
    double applied = registry.get("balsa.applied").tag("part", "a").functionCounter().count();

    cluster.member(leader).counter("hits").add(1);

    assertThat(gauge("balsa.leads", "a")).isOne();
    assertThat(gauge("balsa.leads", "b")).isZero();
    assertThat(gauge("balsa.store.keys", "a")).isOne();
    assertThat(registry.get("balsa.applied").tag("part", "a").functionCounter().count())
        .isGreaterThan(applied);
  }

  @Test
  void buildInfoNamesTheVersion(TestCluster cluster) {
    BalsaMember member = cluster.member(1);
    new BalsaMetrics(member, "part", "a").bindTo(registry);

    String version = member.status().versions().getFirst().version();
    assertThat(registry.get("balsa.build.info").tags("version", version, "part", "a").gauge())
        .matches(gauge -> gauge.value() == 1);
    assertThat(gauge("balsa.cluster.level", "a")).isEqualTo(member.status().clusterLevel());
  }

  @Test
  void requestsAreTimedByOperationAndOutcome(TestCluster cluster) {
    int leader = cluster.leader();
    BalsaMember member = cluster.member(leader);
    new BalsaMetrics(member).bindTo(registry);

    member.counter("hits").add(Long.MAX_VALUE);
    member.counter("hits").get();
    assertThatThrownBy(() -> member.counter("hits").add(1)).isInstanceOf(RejectedException.class);
    cluster.isolate(leader);
    assertThatThrownBy(() -> member.counter("hits").add(-1))
        .isInstanceOf(UnknownOutcomeException.class);

    assertThat(
            List.of(
                requests("Add", "success"),
                requests("Read", "success"),
                requests("Add", "rejected"),
                requests("Add", "unknown")))
        .containsOnly(1L);
  }

  @Test
  void requestsOfAClientAreTimed(TestCluster cluster) {
    Balsa client = cluster.client();
    new BalsaMetrics(client).bindTo(registry);

    client.counter("hits").add(Long.MAX_VALUE);
    assertThatThrownBy(() -> client.counter("hits").add(1)).isInstanceOf(RejectedException.class);

    assertThat(List.of(requests("Add", "success"), requests("Add", "rejected"))).containsOnly(1L);
    assertThat(registry.find("balsa.leads").gauge()).isNull();
  }

  @Test
  void gaugesCountTheOwnedAndTheFailingPartitionsOfAllGroups(TestCluster cluster) {
    for (Balsa balsa : List.of(cluster.member(1), cluster.client())) {
      String part = balsa instanceof BalsaMember ? "member" : "client";
      new BalsaMetrics(balsa, "part", part).bindTo(registry);
      balsa.election(part).campaign();
      Subscription healthy = balsa.partitions(part + "-healthy", 4).join((_, _) -> {});
      balsa.partitions(part, 3).join((partition, _) -> Objects.checkIndex(partition, 2));
      cluster.advance(Duration.ofSeconds(1));

      assertThat(gauge("balsa.partitions.owned", part)).isEqualTo(7);
      assertThat(gauge("balsa.partitions.failing", part)).isOne();
      healthy.close();
      assertThat(gauge("balsa.partitions.owned", part)).isEqualTo(3);
    }
  }

  private double gauge(String name, String part) {
    return registry.get(name).tag("part", part).gauge().value();
  }

  private long requests(String operation, String outcome) {
    return registry
        .get("balsa.requests")
        .tags("operation", operation, "outcome", outcome)
        .timer()
        .count();
  }
}
