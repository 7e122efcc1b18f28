package dev.balsa.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.server.config.RateLimits;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.limits.FairQuota.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClientLimitsTest {
  private static final RateLimits ONE_EACH = new RateLimits(1, 1, 0, 1, 2, 0);

  private final List<String> said = new ArrayList<>();
  private long nowNanos = 77;

  private ClientLimits clients(RateLimits limits) {
    return new ClientLimits(limits, () -> nowNanos, said::add);
  }

  private static boolean asks(ClientLimits clientLimits, String name) {
    return clientLimits.ask(clientLimits.of(name)) == null;
  }

  @Test
  void limitsClientsIndependently() {
    ClientLimits clientLimits = clients(ONE_EACH);
    assertThat(asks(clientLimits, "a")).isTrue();
    assertThat(asks(clientLimits, "a")).isFalse();
    assertThat(asks(clientLimits, "b")).isTrue();
    assertThat(clientLimits.requests()).isEqualTo(3);
    assertThat(clientLimits.overRequests()).isEqualTo(1);
  }

  @Test
  void defaultLimitsAllowNormalLoad() {
    ClientLimits clientLimits = clients(RateLimits.STANDARD);
    for (int i = 0; i < 20_000; i++) {
      assertThat(asks(clientLimits, "a")).isTrue();
    }
    assertThat(asks(clientLimits, "a")).as("a runaway loop").isFalse();
    nowNanos += TimeUnit.SECONDS.toNanos(1);
    for (int i = 0; i < 10_000; i++) {
      assertThat(asks(clientLimits, "a")).isTrue();
    }
    assertThat(asks(clientLimits, "a")).isFalse();
  }

  @Test
  void limitsNumberOfTrackedClients() {
    ClientLimits clientLimits = clients(ONE_EACH);
    assertThat(asks(clientLimits, "a")).isTrue();
    assertThat(asks(clientLimits, "b")).isTrue();
    assertThat(asks(clientLimits, "c")).as("additional clients share one account").isTrue();
    assertThat(asks(clientLimits, "d")).isFalse();
    assertThat(asks(clientLimits, "a")).as("new names do not evict an active account").isFalse();
    assertThat(clientLimits.count()).isEqualTo(2);
  }

  @Test
  void evictsIdleAccountForNewClient() {
    ClientLimits clientLimits = clients(ONE_EACH);
    ClientAccount first = clientLimits.of("a");
    assertThat(asks(clientLimits, "a")).isTrue();
    assertThat(asks(clientLimits, "b")).isTrue();
    nowNanos += TimeUnit.SECONDS.toNanos(1);
    assertThat(clientLimits.of("c")).isNotSameAs(clientLimits.of("d"));
    assertThat(clientLimits.count()).isEqualTo(2);
    assertThat(clientLimits.of("a")).isNotSameAs(first);
  }

  @Test
  void keepsAccountThatHoldsQuota() {
    ClientLimits clientLimits = clients(ONE_EACH);
    ClientAccount holder = clientLimits.of("a");
    FairQuota quota = new FairQuota(10, 10);
    assertThat(quota.take(holder.bodies, 1)).isEqualTo(Answer.TAKEN);
    assertThat(clientLimits.of("b")).isNotSameAs(clientLimits.of("c"));
    assertThat(clientLimits.of("a")).isSameAs(holder);
    quota.giveBack(holder.bodies, 1);
    clientLimits.of("b");
    clientLimits.of("d");
    assertThat(clientLimits.of("a")).isNotSameAs(holder);
  }

  @Test
  void errorNamesClientLimitAndRemedy() {
    ClientLimits clientLimits = clients(ONE_EACH);
    asks(clientLimits, "a");
    assertThat(Objects.requireNonNull(clientLimits.ask(clientLimits.of("a"))).message())
        .isEqualTo(
            "balsa: client a is over its limit of 1 requests per second "
                + "(requestsPerSecond, --client-rate); retry in 1 s, reduce the request "
                + "rate, or raise the limit on this member");
    ClientLimits wide = clients(RateLimits.STANDARD.withBytes(64 << 10, 1));
    ClientAccount reader = wide.of("b");
    reader.spend(200 << 10);
    ApiError over = Objects.requireNonNull(wide.ask(reader));
    assertThat(over.message())
        .contains("client b is over its limit of 65536 bytes per second", "--client-bytes", "4 s");
    assertThat(over.headers()).containsEntry("Retry-After", "4");
    assertThat(wide.overBytes()).isEqualTo(1);
  }

  @Test
  void logsAtMostOnceEveryTenSeconds() {
    ClientLimits clientLimits = clients(ONE_EACH);
    asks(clientLimits, "a");
    for (int i = 0; i < 5; i++) {
      asks(clientLimits, "a");
    }
    assertThat(said).hasSize(1);
    assertThat(said.getFirst()).contains("client a is over", "retry allowed in 1 s");
    nowNanos += TimeUnit.SECONDS.toNanos(10);
    asks(clientLimits, "a");
    asks(clientLimits, "a");
    assertThat(said).hasSize(2);
  }

  @Test
  void neverRejectsExemptRequests() {
    ClientLimits clientLimits = clients(ONE_EACH);
    clientLimits.exempt().spend(Long.MAX_VALUE);
    for (int i = 0; i < 100; i++) {
      assertThat(clientLimits.ask(clientLimits.exempt())).isNull();
    }
    assertThat(clientLimits.requests()).isZero();
  }
}
