package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import dev.balsa.testkit.SeededClusters;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the timer of a lease continues under a new leader, but starts again on etcd. */
@FaultsTest
class LeaseTimersTest {
  private static final Duration TIME = ofSeconds(20);

  /** The documented 2 s plus 1%, and the time that the test takes to notice the end. */
  private static final Duration LATENESS_MAX = ofMillis(2200 + 300);

  enum Backend {
    MEMBER,
    CLIENT,
    ETCD_CLIENT
  }

  private final TestCluster cluster = SeededClusters.start(3, Seeds.FIRST);

  /** The member that the tests use, which is not the first leader. */
  private final int follower = cluster.leader() % 3 + 1;

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void timeToLiveAcrossRestart(Backend backend) {
    Balsa balsa = instance(backend);
    Duration start = cluster.elapsed();
    balsa.map("m", String.class).put("k", "v", TIME);
    assertEnds(
        backend,
        start,
        this::restartAll,
        () -> cluster.member(follower).map("m", String.class).get("k") == null);
  }

  @ParameterizedTest
  @EnumSource
  void delayAcrossLeaderChange(Backend backend) {
    Balsa balsa = instance(backend);
    Duration start = cluster.elapsed();
    balsa.queue("q", String.class).put("element", TIME);
    var taken =
        cluster.member(follower).async(cluster.member(follower).queue("q", String.class)::take);
    assertEnds(backend, start, () -> cluster.kill(cluster.leader()), taken::isDone);
    assertThat(taken).isCompletedWithValue("element");
  }

  @ParameterizedTest
  @EnumSource
  void restartOfFollowerDoesNotAffectTimer(Backend backend) {
    instance(backend).map("m", String.class).put("k", "v", TIME);
    cluster.advance(TIME.dividedBy(2));
    cluster.kill(follower);
    cluster.start(follower);
    cluster.advance(TIME.dividedBy(2).plus(LATENESS_MAX));
    assertThat(cluster.member(follower).map("m", String.class).get("k")).isNull();
  }

  @ParameterizedTest
  @EnumSource(names = {"CLIENT", "ETCD_CLIENT"})
  void lockOfDeadClientAcrossLeaderChange(Backend backend) throws InterruptedException {
    Balsa holder = instance(backend);
    holder.lock("l").acquire();
    cluster.kill(holder);
    cluster.advance(ofSeconds(6));
    cluster.kill(cluster.leader());
    cluster.leader();
    Duration elected = cluster.elapsed();
    cluster.member(follower).lock("l").acquire().close();
    Duration rest = ofSeconds(backend == Backend.ETCD_CLIENT ? 10 : 4);
    assertThat(cluster.elapsed().minus(elected))
        .isBetween(rest.minusMillis(300), rest.plusSeconds(1));
  }

  private Balsa instance(Backend backend) {
    return switch (backend) {
      case MEMBER -> cluster.member(follower);
      case CLIENT -> cluster.client();
      case ETCD_CLIENT -> cluster.etcdClient();
    };
  }

  private void restartAll() {
    IntStream.rangeClosed(1, 3).forEach(cluster::kill);
    cluster.advance(ofSeconds(5));
    IntStream.rangeClosed(1, 3).forEach(cluster::start);
  }

  /** Causes an election shortly before a timer ends, and checks when it does end. */
  private void assertEnds(
      Backend backend, Duration start, Runnable fault, BooleanSupplier hasEnded) {
    cluster.advance(TIME.minusSeconds(2));
    Duration failed = cluster.elapsed();
    fault.run();
    cluster.leader();
    Duration elected = cluster.elapsed();
    Duration end =
        backend == Backend.ETCD_CLIENT
            ? elected.plus(TIME)
            : start.plus(TIME).plus(elected.minus(failed));
    Duration latest = end.plus(LATENESS_MAX);
    while (!hasEnded.getAsBoolean() && cluster.elapsed().compareTo(latest) <= 0) {
      cluster.advance(ofMillis(100));
    }
    assertThat(cluster.elapsed()).isBetween(end, latest);
  }
}
