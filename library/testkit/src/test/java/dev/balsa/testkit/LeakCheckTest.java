package dev.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.core.Bytes;
import dev.balsa.internal.BalsaInstance;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.testing.FaultsTest;
import java.lang.reflect.Field;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@FaultsTest
class LeakCheckTest {
  private final TestCluster cluster = new TestCluster(1, 1);

  private static void repeat(ApplicationThreads threads) {
    threads.schedule(Duration.ofSeconds(1), () -> repeat(threads));
  }

  @Test
  void timerThatOutlastsItsClientFailsTheTest() {
    Balsa client = cluster.client();
    repeat(((BalsaInstance) client).threads());
    client.close();

    assertThatThrownBy(cluster::close).hasMessageContaining("the thread balsa-timer");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lineThatOutlastsItsInstanceFailsTheTest(boolean isClient) throws Exception {
    Balsa balsa = isClient ? cluster.client() : cluster.member(1);
    balsa.counter("c").add(1);
    cluster.advance(Duration.ofSeconds(1));
    Field requests = BalsaInstance.class.getDeclaredField("requests");
    requests.setAccessible(true);
    ((Requests) requests.get(balsa)).acquirePermit(Bytes.utf8("never released")).await();
    balsa.close();

    assertThatThrownBy(cluster::close).hasMessageContaining("a line of updates");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void instanceWithAHoldIsNotIdle(boolean isClient) throws Exception {
    try (cluster) {
      Balsa balsa = isClient ? cluster.client() : cluster.member(1);
      var hold = balsa.lock("l").acquire();
      assertThatThrownBy(() -> LeakCheck.assertIdle(cluster, balsa))
          .hasMessageContainingAll("the waiter the hold /lock/l/", "a watch");

      hold.close();
      LeakCheck.assertIdle(cluster, balsa);
    }
  }
}
