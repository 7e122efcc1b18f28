package dev.balsa.testkit.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.balsa.Balsa;
import dev.balsa.exception.RejectedException;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.recipes.MapChange;
import dev.balsa.recipes.Registration;
import dev.balsa.recipes.Subscription;
import dev.balsa.testing.Await;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Applications that start or keep running while the cluster has no quorum. */
class OutageTest {
  enum Instance {
    MEMBER,
    CLIENT,
    ETCD_CLIENT
  }

  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final TestCluster cluster = new TestCluster(3, Seeds.FIRST);

  @AfterEach
  void close() {
    cluster.close();
  }

  private Balsa open(Instance kind) {
    return switch (kind) {
      case MEMBER -> cluster.member(1);
      case CLIENT -> cluster.client();
      case ETCD_CLIENT -> cluster.etcdClient();
    };
  }

  private Balsa openDuringOutage(Instance kind) {
    cluster.member(1).map("m", Long.class).put("before", 1L);
    List.of(1, 2, 3).forEach(cluster::kill);
    if (kind == Instance.MEMBER) {
      cluster.start(1);
    }
    return open(kind);
  }

  private void endOutage() {
    cluster.advance(MINUTE);
    cluster.start(2);
    cluster.start(3);
    cluster.advance(MINUTE);
  }

  @ParameterizedTest
  @EnumSource
  @FaultsTest
  void whatWasStartedDuringAnOutageWorksAfterIt(Instance kind) {
    Balsa balsa = openDuringOutage(kind);
    var map = balsa.map("m", Long.class);
    List<MapChange<String, Long>> later = new ArrayList<>();
    List<MapChange<String, Long>> all = new ArrayList<>();
    List<MapChange<String, Long>> none = new ArrayList<>();
    List<Optional<String>> leaders = new ArrayList<>();
    map.listen(later::add);
    Duration afterFirstListener = cluster.elapsed();
    map.listen(0, all::add);
    map.listen(none::add).close();
    LeaderElection election = balsa.election("e").campaign("me");
    election.onLeaderChange(leaders::add);
    var locked = balsa.async(() -> balsa.lock("l").acquire().token());
    assertThat(cluster.elapsed().minus(afterFirstListener)).isLessThan(Duration.ofSeconds(1));
    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(() -> map.get("before"))
        .matches(e -> e.reason() == RejectedException.Reason.UNAVAILABLE);

    endOutage();
    map.put("after", 2L);
    cluster.advance(Duration.ofSeconds(1));

    assertThat(later).hasExactlyElementsOfTypes(MapChange.Gap.class, MapChange.Put.class);
    assertThat(all).hasExactlyElementsOfTypes(MapChange.Put.class, MapChange.Put.class);
    assertThat(none).isEmpty();
    assertThat(election.isLeader()).isTrue();
    assertThat(leaders.getLast()).contains("me");
    assertThat(locked).isCompleted();
  }

  @ParameterizedTest
  @EnumSource
  @FaultsTest
  void registeringInTheBackgroundNeitherWaitsNorWarns(Instance kind) {
    List<String> logged = new ArrayList<>();
    Logger logger = Logger.getLogger(Registration.class.getPackageName());
    logger.setFilter(line -> !logged.add(line.getMessage()));
    try {
      Balsa balsa = openDuringOutage(kind);
      var map = balsa.map("m", Long.class);
      Duration start = cluster.elapsed();
      Registration<Long> registration = map.registerInBackground("k", 2L);
      balsa.map("other", Long.class).registerInBackground("k", 3L);
      Duration waited = cluster.elapsed().minus(start);

      endOutage();
      AsyncLogger.flush(Await.TIMEOUT.toMillis());
      assertThat(logged).isEmpty();
      assertThat(waited).isZero();
      assertThat(registration.hold()).isNotNull();
      assertThat(map.all()).isEqualTo(Map.of("before", 1L, "k", 2L));
      assertThat(balsa.map("other", Long.class).get("k")).isEqualTo(3L);
    } finally {
      logger.setFilter(null);
    }
  }

  @ParameterizedTest
  @EnumSource
  @FaultsTest
  void anIdleInstanceReportsEachOutage(Instance kind) {
    Balsa balsa = openDuringOutage(kind);
    List<Boolean> states = new ArrayList<>();
    balsa.onReachabilityChange(states::add);
    cluster.advance(Duration.ofSeconds(2));
    assertThat(states).containsExactly(false);
    endOutage();
    assertThat(states).containsExactly(false, true);

    cluster.isolate(2);
    cluster.isolate(3);
    cluster.advance(Duration.ofSeconds(8));
    assertThat(states).containsExactly(false, true, false);
    cluster.heal();
    cluster.advance(Duration.ofSeconds(8));

    balsa.close();
    cluster.advance(MINUTE);
    assertThat(states).containsExactly(false, true, false, true);
  }

  @ParameterizedTest
  @EnumSource
  @FaultsTest
  void aFailoverIsNotAnOutage(Instance kind) {
    Balsa balsa = open(kind);
    balsa.counter("c").get();
    List<Boolean> states = new ArrayList<>();
    balsa.onReachabilityChange(states::add);
    var random = new SplittableRandom(Seeds.FIRST);
    for (int round = 0; round < 12; round++) {
      cluster.advance(Duration.ofMillis(3000 + random.nextInt(1000)));
      int leader = kind == Instance.MEMBER ? 2 + round % 2 : 1 + round % 3;
      cluster.member(cluster.leader()).transferLeadership(leader);
      int fault = random.nextInt(3);
      switch (fault) {
        case 0 -> cluster.kill(leader);
        case 1 -> cluster.pause(leader);
        default -> cluster.isolate(leader);
      }
      cluster.advance(Duration.ofSeconds(15));
      cluster.heal();
      if (fault == 0) {
        cluster.start(leader);
      } else {
        cluster.resume(leader);
      }
    }
    assertThat(states).containsExactly(true);
  }

  @ParameterizedTest
  @EnumSource
  @FaultsTest
  void reachabilityListenersAreIndependent(Instance kind) {
    Balsa balsa = open(kind);
    balsa.counter("c").get();
    List<Boolean> closed = new ArrayList<>();
    List<Boolean> throwing = new ArrayList<>();
    Subscription first = balsa.onReachabilityChange(closed::add);
    cluster.advance(Duration.ofSeconds(2));
    first.close();
    cluster.advance(Duration.ofSeconds(2));
    cluster.kill(2);
    cluster.kill(3);

    balsa.onReachabilityChange(_ -> balsa.lock("blocks until the outage ends").lock());
    balsa.onReachabilityChange(state -> {
      throwing.add(state);
      Thread.currentThread().interrupt();
      throw new IllegalStateException("expected");
    });
    endOutage();
    assertThat(closed).containsExactly(true);
    assertThat(throwing)
        .as("each state is repeated")
        .isSorted()
        .startsWith(false, false)
        .endsWith(true, true);
  }

  @ParameterizedTest
  @EnumSource(names = {"CLIENT", "ETCD_CLIENT"})
  void listenersEndWithAClientThatNeverConnected(Instance kind) {
    Balsa balsa = openDuringOutage(kind);
    Subscription subscription = balsa.map("m", Long.class).listen(change -> {});
    Subscription reachability = balsa.onReachabilityChange(state -> {});
    balsa.close();
    subscription.terminated().join();
    reachability.terminated().join();
  }
}
