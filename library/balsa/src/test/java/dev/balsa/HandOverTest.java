package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the cluster keeps a leader when its leader shuts down gracefully. */
@SystemTest
class HandOverTest {
  @TempDir Path root;

  @Test
  void closingLeaderTransfersLeadershipFirst() throws Exception {
    try (ThreeMembers members = ThreeMembers.start(root)) {
      // A transfer must finish within one election timeout. A long timeout also means that the
      // next leader cannot be the result of an ordinary election.
      MemberSettings slow =
          Clusters.SETTINGS.withConsensus(Clusters.SETTINGS.consensus().withTimes(60_000, 80));
      int first = members.leader();
      int second = first % 3 + 1;
      restart(members, second, slow);
      restart(members, second % 3 + 1, slow);
      ThreeMembers.handOver(members.get(second), members.get(first));
      restart(members, first, slow);

      members.stop(members.leader());
      assertThat(members.all())
          .anyMatch(member -> member.status().role() == MemberStatus.Role.LEADER);

      // Otherwise, the last member might transfer to one whose end it has not noticed yet.
      members.all().forEach(member -> member.raftNode().shutdown());
    }
  }

  private static void restart(ThreeMembers members, int member, MemberSettings settings)
      throws InterruptedException {
    members.stop(member);
    assertThat(members.start(member, settings).waitUntilReady(Await.TIMEOUT)).isTrue();
  }
}
