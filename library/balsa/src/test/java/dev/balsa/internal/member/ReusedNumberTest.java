package dev.balsa.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Clusters;
import dev.balsa.StableLeader;
import dev.balsa.core.RoleName;
import dev.balsa.log.directory.MemberId;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Member 1 starts alone and remains the leader; member 2 is added and removed. */
@SystemTest
class ReusedNumberTest {
  @TempDir Path temp;
  private final List<String> addresses = Clusters.addresses(2);
  private final StableLeader stableLeader = new StableLeader();

  private EmbeddedMember startFirst() {
    EmbeddedMember one = cluster(1, "1").start(1);
    one.map("m", String.class).put("k", "v");
    assertThat(one.raftNode().status().role()).isEqualTo(RoleName.LEADER);
    return one;
  }

  private EmbeddedMember startSecond(String directory) {
    return cluster(2, directory).joining().start(2);
  }

  private MemberConfig cluster(int size, String directory) {
    return Clusters.at(addresses.subList(0, size))
        .observing(stableLeader)
        .directory(temp.resolve(directory));
  }

  @Test
  void removedMemberRejoinsWithSameNumberAndEmptyDirectory() throws Exception {
    try (EmbeddedMember one = startFirst()) {
      try (EmbeddedMember two = startSecond("old")) {
        one.addLearner(2, addresses.get(1));
        assertThat(two.map("m", String.class).get("k")).isEqualTo("v");
        one.removeMember(2);
      }
      one.addLearner(2, addresses.get(1));
      try (EmbeddedMember empty = startSecond("new")) {
        assertThatThrownBy(() -> Await.result(empty.terminated()))
            .hasMessageContaining("this member ID was previously used with another data directory");
      }
      try (EmbeddedMember two = startSecond("new")) {
        assertThat(two.map("m", String.class).get("k")).isEqualTo("v");
        assertThat(MemberId.isSuccessor(two.identity().memberId())).isTrue();
      }
    }
  }
}
