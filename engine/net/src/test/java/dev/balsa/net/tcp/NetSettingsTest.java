package dev.balsa.net.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.net.NetLimits;
import dev.balsa.net.NetSettings;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.SplittableRandom;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class NetSettingsTest {
  private static void rejected(ThrowingCallable making, String text) {
    assertThatThrownBy(making).isInstanceOf(IllegalArgumentException.class).hasMessage(text);
  }

  @Test
  void rejectsLimitsOutOfRange() {
    rejected(
        () -> new NetLimits.Sizes(65_535, 1 << 20, 1 << 20),
        "messageBytesMax is 65535; it must be from 65536 to 268435456");
    rejected(
        () -> new NetLimits.Sizes(65_536, 65_535, 1 << 20),
        "bulkBytesMax is 65535; it must be from 65536 to 4294967296");
    rejected(
        () -> new NetLimits.Sizes(65_536, 65_536, 4095),
        "urgentBytesMax is 4095; it must be from 4096 to 1073741824");
    rejected(
        () -> new NetLimits.Timeouts(-1, 1000, 1000, 100, 1000, 10),
        "overtakeMillis is -1; it must be from 0 to 60000");
    rejected(
        () -> new NetLimits.Timeouts(0, 9, 1000, 100, 1000, 10),
        "connectMillis is 9; it must be from 10 to 600000");
    rejected(
        () -> new NetLimits.Timeouts(0, 1000, 600_001, 100, 1000, 10),
        "handshakeMillis is 600001; it must be from 10 to 600000");
    rejected(
        () -> new NetLimits.Timeouts(0, 1000, 1000, 4, 1000, 10),
        "pingMillis is 4; it must be from 5 to 60000");
    rejected(
        () -> new NetLimits.Timeouts(0, 1000, 1000, 100, 199, 10),
        "idleMillis is 199; it must be from 200 to 600000");
    rejected(
        () -> new NetLimits.Retries(0, 100, 100),
        "reconnectMillisMin is 0; it must be from 1 to 60000");
    rejected(
        () -> new NetLimits.Retries(50, 49, 100),
        "reconnectMillisMax is 49; it must be from 50 to 600000");
    rejected(
        () -> new NetLimits.Retries(50, 100, 49),
        "rejectedRetryMillis is 49; it must be from 50 to 3600000");
    rejected(
        () -> new NetLimits.Handshakes(0, 1), "handshakesMax is 0; it must be from 1 to 10000");
    rejected(
        () -> new NetLimits.Handshakes(3, 4),
        "handshakesPerAddressMax is 4; it must be from 1 to 3");
    rejected(
        () -> new NetLimits.Timeouts(0, 1000, 1000, 100, 1000, 9),
        "closeMillis is 9; it must be from 10 to 600000");
  }

  @Test
  void peersExcludeLocalMember() {
    Members members = new Members(3);
    assertThat(members.settings(2).peers()).containsOnlyKeys(1L, 3L);
  }

  @Test
  void rejectsInvalidAddresses() {
    Members members = new Members(2);
    InetSocketAddress two = members.address(2);
    rejected(
        () -> NetSettings.of(Members.identity(1, 1), members.address(1), Map.of(2L, two, 3L, two)),
        "members 2 and 3 share the address " + two);
    rejected(
        () -> NetSettings.of(Members.identity(1, 1), members.address(1), Map.of(-2L, two)),
        "invalid member ID -2 at " + two + ": must be positive");
    InetSocketAddress nowhere = InetSocketAddress.createUnresolved("no-such-host.invalid", 1);
    rejected(
        () -> NetSettings.of(Members.identity(1, 1), nowhere, Map.of()),
        "cannot listen on no-such-host.invalid: no such host; specify a local address");
  }

  @Test
  void backoffDoublesToLimitWithJitter() {
    Backoff backoff = new Backoff(NetLimits.DEFAULT, new SplittableRandom(1));
    long doubled = 50;
    for (int i = 0; i < 100; i++) {
      assertThat(backoff.nextMillis(false)).isBetween(doubled / 2, doubled);
      doubled = Math.min(1000, doubled * 2);
    }
    assertThat(backoff.nextMillis(true)).isBetween(2500L, 5000L);
    backoff.reset();
    assertThat(backoff.nextMillis(false)).isBetween(25L, 50L);
  }
}
