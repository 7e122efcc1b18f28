package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.exception.RejectedException;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two members and a witness on real files and sockets; see docs/decisions/0015. */
@SystemTest
class WitnessMemberTest {

  @TempDir Path directory;
  private MemberConfig cluster;

  @BeforeEach
  void makeCluster() {
    cluster = Clusters.of(3);
  }

  private EmbeddedMember start(long member) {
    MemberConfig part = member == 3 ? cluster.witness() : cluster;
    return part.directory(directory.resolve("m" + member)).start(member);
  }

  @Test
  void memberAndWitnessFormQuorum() throws Exception {
    try (EmbeddedMember one = start(1);
        EmbeddedMember witness = start(3)) {
      assertThat(one.waitUntilReady(Await.TIMEOUT)).isTrue();
      assertThat(witness.waitUntilReady(Await.TIMEOUT)).isTrue();
      one.map("m", String.class).put("a", "1");
      assertThat(one.map("m", String.class).get("a")).contains("1");
      assertThat(witness.raftNode().status().witness()).isTrue();
      assertThat(one.raftNode().status().witness()).isFalse();
    }
  }

  @Test
  void witnessReplicatesEntriesToOtherMember() throws Exception {
    try (EmbeddedMember witness = start(3)) {
      try (EmbeddedMember one = start(1)) {
        assertThat(one.waitUntilReady(Await.TIMEOUT)).isTrue();
        one.map("m", String.class).put("a", "1");
      }
      try (EmbeddedMember two = start(2)) {
        assertThat(two.waitUntilReady(Await.TIMEOUT)).isTrue();
        assertThat(two.map("m", String.class).get("a")).contains("1");
        two.map("m", String.class).put("a", "2");
      }
      assertThat(witness.raftNode().status().witness()).isTrue();
    }
  }

  @Test
  void witnessRejectsRequests() throws Exception {
    try (EmbeddedMember one = start(1);
        EmbeddedMember witness = start(3)) {
      assertThat(one.waitUntilReady(Await.TIMEOUT)).isTrue();
      assertThatThrownBy(() -> witness.map("m", String.class).get("a"))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("member 3 is a witness");
      assertThatThrownBy(() -> witness.map("m", String.class).local())
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("member 3 is a witness");
      assertThatThrownBy(() -> witness.map("m", String.class).put("a", "1"))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("member 3 is a witness");
    }
  }

  @Test
  void witnessRestartedAsFullMemberGetsState() throws Exception {
    try (EmbeddedMember one = start(1)) {
      try (EmbeddedMember witness = start(3)) {
        assertThat(one.waitUntilReady(Await.TIMEOUT)).isTrue();
        one.map("m", String.class).put("a", "1");
        assertThat(witness.waitUntilReady(Await.TIMEOUT)).isTrue();
      }
      try (EmbeddedMember three = cluster.directory(directory.resolve("m3")).start(3)) {
        assertThat(three.waitUntilReady(Await.TIMEOUT)).isTrue();
        assertThat(three.map("m", String.class).get("a")).contains("1");
      }
    }
  }

  @Test
  void witnessRejectsRecipesInsteadOfWaiting() throws Exception {
    try (EmbeddedMember witness = start(3)) {
      assertThatThrownBy(witness.lock("l")::acquire).hasMessageContaining("witness");
      assertThatThrownBy(witness.queue("q", Long.class)::take).hasMessageContaining("witness");
      assertThatThrownBy(() -> witness.map("m", Long.class).listen(0, change -> {}))
          .hasMessageContaining("witness");
    }
  }
}
