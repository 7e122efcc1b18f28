package dev.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.BalsaMember;
import dev.balsa.MemberStatus.Role;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RejectedException.Reason;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.testing.FaultsTest;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks the status of members, and the requests that followers forward to the leader. */
@FaultsTest
class MemberOperationsTest {
  private final TestCluster cluster = new TestCluster(3, 1);
  private final int leader = cluster.leader();
  private final int follower = leader % 3 + 1;
  private final int other = follower % 3 + 1;
  private final BalsaMember member = cluster.member(follower);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void followerTransfersLeadership() {
    member.transferLeadership(other);
    assertThat(cluster.leader()).isEqualTo(other);

    member.transferLeadership(other);
    member.transferLeadership(follower);
    assertThat(member.status().role()).isEqualTo(Role.LEADER);
  }

  @Test
  void followerDemotesAndPromotesAMember() {
    String address = cluster.member(other).self().address();

    member.addLearner(other, address);
    assertThat(cluster.member(leader).status().learners()).containsExactly((long) other);
    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(() -> member.transferLeadership(other))
        .matches(rejected -> rejected.reason() == Reason.FAILED_PRECONDITION);

    member.addVoter(other, address);
    assertThat(cluster.member(leader).status().voters()).containsExactly(1L, 2L, 3L);
  }

  @Test
  void memberRemovesItself() {
    member.removeMember(follower);

    assertThat(cluster.member(leader).status().voters()).hasSize(2).doesNotContain((long) follower);
  }

  @Test
  void newLeaderRejectsRemovalIfARemainingVoterStaysSilent() {
    member.counter("hits").add(1);
    cluster.pause(other);
    member.transferLeadership(follower);

    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(() -> member.removeMember(leader))
        .matches(rejected -> rejected.reason() == Reason.FAILED_PRECONDITION);
  }

  @Test
  void newLeaderWaitsToHearFromTheRemainingVoters() {
    member.counter("hits").add(1);
    cluster.pause(other);
    member.transferLeadership(follower);

    var removal =
        member.async(() -> {
          member.removeMember(leader);
          return member.status().voters();
        });
    cluster.advance(Duration.ofMillis(50));
    cluster.resume(other);

    assertThat(removal.join()).containsExactlyInAnyOrder((long) follower, (long) other);
  }

  @Test
  void changeWithoutALeaderIsRejected() {
    cluster.isolate(follower);
    cluster.advance(Duration.ofSeconds(5));

    assertThat(member.status().problems()).singleElement().asString().contains("has no leader");
    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(() -> member.removeMember(other))
        .matches(rejected -> rejected.reason() == Reason.UNAVAILABLE);

    cluster.heal();
    cluster.advance(Duration.ofSeconds(5));
    assertThat(member.status().problems()).isEmpty();
    assertThat(member.status().voters()).hasSize(3);
  }

  @Test
  void requestToAFrozenLeaderContinuesWithTheNextOne() {
    member.counter("hits").add(1);
    cluster.pause(leader);

    member.transferLeadership(other);
    assertThat(cluster.leader()).isEqualTo(other);
  }

  @Test
  void fullDiskIsAProblem() {
    cluster.fillDisk(follower);
    cluster.member(leader).value("filler", String.class).set("x".repeat(1 << 20));
    cluster.advance(Duration.ofSeconds(1));

    assertThat(member.status().problems()).anyMatch(text -> text.contains("disk is full"));
  }

  @Test
  void fullQuotaIsAProblem() throws InterruptedException {
    try (TestCluster small = new TestCluster(1, 1, builder -> builder.quotaBytes(32 << 10))) {
      BalsaMember only = small.member(small.leader());
      assertThat(only.waitUntilReady(Duration.ofSeconds(1))).isTrue();
      assertThat(only.status().problems()).isEmpty();

      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 1000; i++) {
                  only.map("filler", String.class).put("key-" + i, "x".repeat(200));
                }
              })
          .isInstanceOf(RequestFailedException.class);

      assertThat(only.status().problems()).singleElement().asString().contains("quota of 32768");
    }
  }
}
