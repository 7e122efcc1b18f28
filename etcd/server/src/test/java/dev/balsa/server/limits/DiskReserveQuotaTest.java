package dev.balsa.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskReserveQuotaTest {
  private static final int MILLIS = 600_000;

  private final List<String> lines = new ArrayList<>();
  private final DiskReserveQuota quota =
      new DiskReserveQuota(new LimitTracker(() -> 0, lines::add));

  @Test
  void floodOfTenMinutesUsesLessThanOneMebibyteAndLocksOutNoOtherRequests() {
    long bytes = 0;
    long nowNanos = 0;
    for (int millis = 0; millis < MILLIS; millis += 10) {
      nowNanos = millis * 1_000_000L;
      bytes += quota.tryAcquire("a", "logins as app", 512, nowNanos) ? 512 : 0;
    }
    assertThat(bytes).isBetween(600L * DiskReserveQuota.BYTES_PER_SECOND, 1L << 20);
    assertThat(quota.tryAcquire("a", "logins as root", 512, nowNanos)).isTrue();
    assertThat(quota.tryAcquire("b", "logins as app", 512, nowNanos)).isTrue();
    assertThat(lines).singleElement().asString().contains("disk_reserve", "logins as app");
  }

  @Test
  void manyOtherClientsDoNotResetAnExhaustedQuota() {
    quota.tryAcquire("a", "deletions", DiskReserveQuota.BURST_BYTES, 0);
    for (int client = 0; client < 3000; client++) {
      quota.tryAcquire("other" + client, "deletions", 0, 0);
    }
    assertThat(quota.tryAcquire("a", "deletions", 1, 0)).isFalse();
  }
}
