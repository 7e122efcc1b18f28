package dev.balsa.server.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.balsa.server.RawHttp;
import dev.balsa.server.TestServer;
import dev.balsa.server.TestSettings;
import dev.balsa.server.config.RateLimits;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.SystemTest;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests per-client rate limits, using a fake clock. */
class RateLimitTest {
  private static final String PUT = "/v3/kv/put";
  private static final String RANGE = "/v3/kv/range";
  private static final String KEY = "{\"key\":\"YQ==\"}";
  private static final RateLimits QUICK = pausing(0);
  private static final RateLimits TWO = QUICK.withRequests(1, 2);

  private final AtomicLong nanos = new AtomicLong();

  private static RateLimits pausing(int rejectedPauseMillis) {
    return new RateLimits(10_000, 20_000, 128 << 20, 256 << 20, 4096, rejectedPauseMillis);
  }

  private TestServer serve(RateLimits rates) {
    return new TestServer(TestSettings.SERVER.withRates(rates), nanos::get);
  }

  private void passSeconds(long seconds) {
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
  }

  private static RawHttp.Reply get(RawHttp http, String path) {
    http.send(RawHttp.request("GET", path, ""));
    return http.receive();
  }

  @Test
  @FaultsTest
  void rateLimitedClientSucceedsAfterRetryAfter() {
    try (TestServer served = serve(TWO);
        RawHttp http = served.connect()) {
      assertThat(http.post(PUT, KEY).status()).isEqualTo(200);
      assertThat(http.post(RANGE, KEY).status()).isEqualTo(200);
      RawHttp.Reply rejected = http.post(PUT, KEY);
      assertThat(rejected.status()).isEqualTo(429);
      assertThat(rejected.headers())
          .containsEntry("retry-after", "1")
          .containsEntry("x-balsa-outcome", "not-done");
      assertThat(rejected.json().get("code").asLong()).isEqualTo(8);
      assertThat(rejected.body())
          .contains("client 127.0.0.1 is over its limit of 1 requests per second");
      assertThat(served.local.store().revision()).as("the write had no effect").isEqualTo(2);

      try (RawHttp another = served.connect()) {
        assertThat(another.post(PUT, KEY).status())
            .as("a new connection shares the limit")
            .isEqualTo(429);
      }
      passSeconds(1);
      assertThat(http.post(PUT, KEY).status()).isEqualTo(200);
      assertThat(http.post(PUT, KEY).status()).isEqualTo(429);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/health",
        "/livez",
        "/readyz",
        "/metrics",
        "/version",
        "/balsa/status",
        "/balsa/members",
        "/balsa/explain"
      })
  @FaultsTest
  void operationalPathsAreExemptFromRateLimit(String page) {
    try (TestServer served = serve(QUICK.withRequests(1, 1));
        RawHttp http = served.connect()) {
      assertThat(http.post(RANGE, KEY).status()).isEqualTo(200);
      assertThat(http.post(RANGE, KEY).status()).isEqualTo(429);
      for (int i = 0; i < 5; i++) {
        assertThat(get(http, page).status()).isEqualTo(200);
      }
    }
  }

  @Test
  void unknownPathsAreRateLimited() {
    try (TestServer served = serve(TWO);
        RawHttp http = served.connect()) {
      assertThat(get(http, "/nothing").status()).isEqualTo(404);
      assertThat(http.post("/v3/maintenance/status", "{}").status()).isEqualTo(200);
      assertThat(get(http, "/nothing").status()).isEqualTo(429);
    }
  }

  @Test
  void countsRequestAndResponseBytes() {
    long kib = 1 << 10;
    try (TestServer served = serve(QUICK.withBytes(64 * kib, 64 * kib));
        RawHttp http = served.connect()) {
      String value = Base64.getEncoder().encodeToString(new byte[60 << 10]);
      String put = "{\"key\":\"YQ==\",\"value\":\"" + value + "\"}";
      assertThat(http.post(PUT, put).status())
          .as("80 KiB, started with tokens available")
          .isEqualTo(200);
      RawHttp.Reply rejected = http.post(RANGE, KEY);
      assertThat(rejected.status()).isEqualTo(429);
      assertThat(rejected.headers()).containsEntry("retry-after", "1");
      assertThat(rejected.body()).contains("over its limit of 65536 bytes per second");

      passSeconds(1);
      assertThat(http.post(RANGE, KEY).body()).hasSizeGreaterThan(80 << 10);
      assertThat(http.post(RANGE, KEY).status()).as("large responses count").isEqualTo(429);
      passSeconds(2);
      assertThat(http.post(RANGE, KEY).status()).isEqualTo(200);
    }
  }

  @Test
  void drainsRejectedBodyAndKeepsConnection() {
    try (TestServer served = serve(QUICK.withRequests(1, 1));
        RawHttp http = served.connect()) {
      assertThat(http.post(RANGE, KEY).status()).isEqualTo(200);
      assertThat(http.post(PUT, KEY + " ".repeat(1_000_000)).status()).isEqualTo(429);
      passSeconds(1);
      assertThat(http.post(RANGE, KEY).status()).isEqualTo(200);
    }
  }

  @Test
  @SystemTest
  void pausesConnectionAfterRejection() {
    int pauseMillis = 100;
    try (TestServer served = serve(pausing(pauseMillis).withRequests(1, 2));
        RawHttp http = served.connect()) {
      long beforeNanos = System.nanoTime();
      http.send(RawHttp.request("POST", RANGE, KEY).repeat(4));
      assertThat(http.receive().status()).isEqualTo(200);
      assertThat(http.receive().status()).isEqualTo(200);
      assertThat(http.receive().status()).isEqualTo(429);
      assertThat(http.receive().status()).isEqualTo(429);
      assertThat(System.nanoTime() - beforeNanos)
          .isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
      assertThat(get(http, "/livez").status()).as("reading resumes after the pause").isEqualTo(200);
    }
  }

  @Test
  @FaultsTest
  void metricsReportTotalsWithoutClientNames() {
    try (TestServer served = serve(TWO);
        RawHttp http = served.connect()) {
      for (int i = 0; i < 5; i++) {
        http.post(RANGE, KEY);
      }
      assertThat(get(http, "/metrics").body())
          .contains("balsa_clients 1\n")
          .contains("balsa_client_requests_total 5\n")
          .contains("balsa_limit_reached_total{limit=\"request_rate\"} 3\n")
          .contains("balsa_limit_reached_total{limit=\"byte_rate\"} 0\n")
          .contains("balsa_limit_reached_total{limit=\"memory\"} 0\n")
          .doesNotContain("127.0.0.1");
    }
  }

  @Test
  @SystemTest
  void zeroDisablesRateLimit() {
    try (TestServer served = serve(QUICK.withRequests(0, 1).withBytes(0, 1));
        RawHttp http = served.connect()) {
      for (int i = 0; i < 100; i++) {
        assertThat(http.post(RANGE, KEY).status()).isEqualTo(200);
      }
    }
  }

  @Test
  void reportsLimitOutOfRange() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> QUICK.withRequests(-1, 1))
        .withMessage("requestsPerSecond is -1; it must be from 0 to 10000000");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> QUICK.withRequests(1, 0))
        .withMessageContaining("requestsBurst is 0");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> QUICK.withBytes(1, 1))
        .withMessage("bytesPerSecond is 1; it must be from 65536 to 1099511627776");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> QUICK.withBytes(0, 0))
        .withMessageContaining("bytesBurst is 0");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new RateLimits(1, 1, 0, 1, 0, 0))
        .withMessageContaining("clientsMax is 0");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> pausing(1001))
        .withMessageContaining("rejectedPauseMillis is 1001");
  }
}
