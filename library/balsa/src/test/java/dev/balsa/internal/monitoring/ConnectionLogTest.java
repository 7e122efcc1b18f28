package dev.balsa.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.log.AsyncLogger;
import dev.balsa.net.NetEvent;
import dev.balsa.net.NetEvent.Direction;
import dev.balsa.net.NetEvent.Rejected;
import dev.balsa.node.admission.RejectionReason;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.Rounds;
import dev.balsa.testing.Seeds;
import dev.balsa.testing.SystemTest;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which failed connections are logged, and how often. */
class ConnectionLogTest {
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private long nowNanos = 42;

  private final ConnectionLog log =
      new ConnectionLog(1, /* startsOver= */ false, () -> nowNanos, lines::add);

  private void reject(Direction direction, long member, String text) {
    InetSocketAddress remote = new InetSocketAddress("10.0.0.9", 1 + lines.size());
    log.on(new Rejected(direction, false, member, remote, RejectionReason.MALFORMED, text));
  }

  @Test
  void randomHandshakesWriteOneLineInTenSeconds() {
    Random random = new Random(7);
    for (int i = 0; i < 6_000; i++) {
      reject(Direction.INBOUND, 0, "byte " + random.nextInt() + " is no handshake");
      nowNanos += TimeUnit.MILLISECONDS.toNanos(5);
    }
    assertThat(lines).hasSize(3);
    assertThat(lines.get(1)).endsWith("(1999 similar messages suppressed in the last 10 s)");
  }

  @Test
  void handshakesWithRandomMemberIdsAreAlsoLimited() {
    Random random = new Random(8);
    for (int i = 0; i < 6_000; i++) {
      reject(Direction.INBOUND, 1 + random.nextInt(1_000_000), "cluster " + random.nextInt());
      nowNanos += TimeUnit.MILLISECONDS.toNanos(5);
    }
    assertThat(lines).hasSize(3);
  }

  @Test
  void sameRejectionIsLoggedForEachHost() {
    for (String host : List.of("10.0.0.1", "10.0.0.1", "10.0.0.2")) {
      InetSocketAddress remote = new InetSocketAddress(host, 1);
      log.on(new Rejected(Direction.INBOUND, false, 0, remote, RejectionReason.NOT_TRUSTED, "a\n"));
      nowNanos += TimeUnit.SECONDS.toNanos(60);
    }
    assertThat(lines).hasSize(2).allMatch(line -> line.endsWith(": a?"));
  }

  @ParameterizedTest
  @CsvSource({"INBOUND, 0", "INBOUND, 2", "OUTBOUND, 2"})
  void everyOutageOfAPeerIsLoggedOnce(Direction direction, long claimedMember) throws Exception {
    Rounds.Round<Integer> outage =
        round -> {
          for (int attempt = 0; attempt < 3; attempt++) {
            nowNanos += TimeUnit.SECONDS.toNanos(60);
            reject(direction, claimedMember, "the certificate has expired");
          }
          log.on(new NetEvent.Connected(2, direction, new InetSocketAddress("10.0.0.9", round)));
          return Rounds.drain(lines).size();
        };
    assertThat(Rounds.repeat(log, outage)).isEqualTo(1);
  }

  @Test
  void anUnreachablePeerIsLoggedOnceIfItsOutageLasts() {
    Random random = new Random(Seeds.FIRST);
    var remote = InetSocketAddress.createUnresolved("b", 2380);
    whileCapturing(() -> {
      for (int outage = 0; outage < 100; outage++) {
        int seconds = random.nextInt(25);
        for (int second = 0; second <= seconds; second++) {
          log.on(new NetEvent.Unreachable(2, remote, "no route", second == 0));
          nowNanos += TimeUnit.SECONDS.toNanos(1);
        }
        if (random.nextBoolean()) { // Otherwise, the member is removed and added again.
          log.on(new NetEvent.Connected(2, Direction.OUTBOUND, remote));
        }
        AsyncLogger.flush(Await.TIMEOUT.toMillis());
        assertThat(Rounds.drain(lines))
            .hasSize(seconds < 10 ? 0 : 1)
            .allMatch("member 1 cannot reach member 2 at b:2380: no route"::equals);
      }
    });
  }

  @Test
  @SystemTest
  void anEmbeddedMemberNamesAMisspelledPeer(@TempDir Path directory) {
    String peer = "no-such-host.invalid:7002";
    var builder = Balsa.builder().members("127.0.0.1:" + Ports.reserve(), peer).id(1);
    whileCapturing(() -> {
      try (var member = builder.insecurePlaintext().directory(directory).start()) {
        Await.until(member + " logs its peer", () -> !lines.isEmpty());
      }
    });
    assertThat(lines).singleElement().asString().contains(peer, "unknown host");
  }

  private void whileCapturing(Runnable action) {
    Logger logger = Logger.getLogger(ConnectionLog.class.getPackageName());
    logger.setFilter(
        line -> !(line.getMessage().contains("cannot reach") && lines.add(line.getMessage())));
    try {
      action.run();
    } finally {
      logger.setFilter(null);
    }
  }

  @Test
  void unidentifiedPeersDoNotHideMisconfiguredMember() {
    reject(Direction.INBOUND, 0, "noise");
    reject(Direction.INBOUND, 2, "another cluster");
    reject(Direction.OUTBOUND, 2, "another cluster");
    reject(Direction.OUTBOUND, 3, "another cluster");
    assertThat(lines).hasSize(4);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void onlyARejectionThatStartsARejoinIsNotLogged(boolean startsOver, boolean byPeer) {
    for (RejectionReason reason : RejectionReason.values()) {
      List<NetEvent> forwarded = new ArrayList<>();
      Rejected rejected = new Rejected(Direction.OUTBOUND, byPeer, 2, null, reason, "advice");
      new ConnectionLog(1, startsOver, () -> nowNanos, lines::add, forwarded::add).on(rejected);
      boolean rejoins = startsOver && byPeer && reason.indicatesPreviousDirectory();
      assertThat(Rounds.drain(lines)).as("%s", reason).hasSize(rejoins ? 0 : 1);
      assertThat(forwarded).containsExactly(rejected);
    }
  }

  @ParameterizedTest
  @EnumSource
  void memberOfAnotherClusterIsIdentifiedByItsAddress(Direction direction) {
    InetSocketAddress remote = new InetSocketAddress("10.0.0.9", 2380);
    boolean byPeer = direction == Direction.OUTBOUND;
    log.on(new Rejected(direction, byPeer, 2, remote, RejectionReason.WRONG_CLUSTER, "mismatch"));
    assertThat(lines.getFirst())
        .contains("another cluster at 10.0.0.9:2380")
        .doesNotContain("member 2");
  }
}
