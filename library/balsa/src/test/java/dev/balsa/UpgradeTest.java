package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.balsa.core.ClusterLevel;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.BalsaStartException.Kind;
import dev.balsa.exception.RejectedException;
import dev.balsa.node.Build;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
class UpgradeTest {
  private static final Build OLD = new Build("1.0.0", ClusterLevel.FIRST);
  private static final Build NEW = new Build("1.1.0", ClusterLevel.TEST);

  @Test
  void followerRaisesTheLevelOnceAllMembersSupportIt(@TempDir Path root) throws Exception {
    try (ThreeMembers members = ThreeMembers.start(root, cluster -> cluster.build(OLD))) {
      members.get(1).counter("hits").add(1);
      awaitConnections(members);
      assertThat(members.get(members.follower()).upgrade()).isEqualTo(ClusterLevel.FIRST);

      restart(members, 1);
      restart(members, 2);
      assertThat(members.get(3).status().versions())
          .containsExactly(
              new MemberVersion(1, "1.1.0", ClusterLevel.TEST),
              new MemberVersion(2, "1.1.0", ClusterLevel.TEST),
              new MemberVersion(3, "1.0.0", ClusterLevel.FIRST));
      for (BalsaMember member : members.all()) {
        assertThatExceptionOfType(RejectedException.class)
            .isThrownBy(member::upgrade)
            .withMessageContaining("member 3")
            .matches(each -> each.reason() == RejectedException.Reason.FAILED_PRECONDITION);
      }

      restart(members, 3);
      BalsaMember follower = members.get(members.follower());
      assertThat(follower.status().clusterLevel()).isEqualTo(ClusterLevel.FIRST);
      assertThat(follower.upgrade()).isEqualTo(ClusterLevel.TEST);
      assertThat(follower.status().clusterLevel()).isEqualTo(ClusterLevel.TEST);
      assertThat(follower.upgrade()).isEqualTo(ClusterLevel.TEST);
      assertThat(follower.metrics())
          .filteredOn(metric -> metric.name().endsWith(".level"))
          .extracting(metric -> metric.name() + " " + metric.value().getAsLong())
          .isEqualTo(List.of("balsa.cluster.level 127", "balsa.highest.level 127"));
      follower.counter("hits").add(1);
      assertThat(follower.counter("hits").get()).isEqualTo(2);

      members.stop(3);
      assertTooOld(catchThrowable(() -> members.start(3, OLD)));
      try (BalsaMember empty = members.cluster.directory(root.resolve("empty")).start(3)) {
        assertTooOld(Await.failure(empty.terminated()));
      }
    }
  }

  private static void assertTooOld(Throwable thrown) {
    assertThat(thrown)
        .isInstanceOfSatisfying(
            BalsaStartException.class,
            failure -> assertThat(failure.kind()).isEqualTo(Kind.UNSUPPORTED_FORMAT));
  }

  private static void restart(ThreeMembers members, int member) throws InterruptedException {
    members.stop(member);
    assertThat(members.start(member, NEW).waitUntilReady(Await.TIMEOUT)).isTrue();
    awaitConnections(members);
  }

  private static void awaitConnections(ThreeMembers members) {
    Await.until(
        "all members see the same three versions",
        () -> {
          var views = members.all().stream().map(each -> each.status().versions()).distinct();
          return views.map(List::size).toList().equals(List.of(3));
        });
  }
}
