package dev.balsa.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.balsa.BalsaMember;
import dev.balsa.Clusters;
import dev.balsa.MemberBuilder;
import dev.balsa.MemberStatus.Role;
import dev.balsa.StableLeader;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.builder.EmbeddedMemberBuilder;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the membership of real members through a follower. */
@SystemTest
class MembershipTest {
  private final List<String> addresses = Clusters.addresses(3);
  private final StableLeader stableLeader = new StableLeader();

  @TempDir Path root;

  @Test
  void followerAddsPromotesAndRemovesMembers() {
    try (BalsaMember one = builder(1).start();
        BalsaMember two = builder(2).join().start();
        BalsaMember three = builder(3).join().start()) {
      assertThat(two.status().problems())
          .containsExactly("The member is waiting to be added to the cluster.");
      one.addLearner(2, addresses.get(1));
      assertThat(two.counter("hits").addAndGet(1)).isOne();

      two.addVoter(3, addresses.get(2));
      assertThat(one.status().voters()).containsExactly(1L, 3L);
      assertThat(one.status().learners()).containsExactly(2L);
      assertThatExceptionOfType(RejectedException.class)
          .isThrownBy(() -> two.removeMember(9))
          .withMessageContaining("member 9 is not in the cluster");

      two.addVoter(2, addresses.get(1));
      three.removeMember(1);
      Await.until("member 1 stops", () -> one.status().role() == Role.STOPPED);
      assertThat(one.status().problems())
          .containsExactly("The member was removed from the cluster.");
      assertThat(three.counter("hits").addAndGet(1)).isEqualTo(2);
      assertThat(three.status().voters()).containsExactly(2L, 3L);
    }
  }

  private MemberBuilder builder(int id) {
    return new EmbeddedMemberBuilder(Clusters.at(addresses.subList(0, id)).observing(stableLeader))
        .id(id)
        .directory(root.resolve("member-" + id));
  }
}
