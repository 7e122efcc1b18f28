package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.node.sessions.SessionLimits;
import dev.balsa.recipes.DistributedDeque;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that writes are applied exactly once across leader changes and session evictions. */
@SystemTest
class ExactlyOnceTest {
  @TempDir Path root;

  @Test
  void inFlightAppendsApplyOnceWhenLeaderStops() throws Exception {
    try (ThreeMembers members = ThreeMembers.start(root)) {
      int appended = 0;
      for (int round = 0; round < 3; round++) {
        int leader = members.leader();
        EmbeddedMember writer = members.get(members.follower());
        DistributedDeque<Integer> list = writer.deque("appended", Integer.class);
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
          writes.add(list.addLastAsync(appended));
          appended++;
        }
        members.stop(leader);
        Await.result(CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)));
        members.start(leader);
      }
      assertThat(members.get(1).deque("appended", Integer.class).all())
          .containsExactlyInAnyOrderElementsOf(IntStream.range(0, appended).boxed().toList());
    }
  }

  @Test
  void memberContinuesAfterSessionEviction() throws Exception {
    SessionLimits one = new SessionLimits(1, 4096, 4 << 20, 256 << 20, 600_000);
    MemberSettings narrow = Clusters.SETTINGS.withSessions(one);
    try (ThreeMembers members = ThreeMembers.start(root, cluster -> cluster.settings(narrow))) {
      for (int round = 0; round < 3; round++) {
        for (EmbeddedMember balsa : members.all()) {
          balsa.deque("all", Long.class).add(balsa.self().id());
        }
      }
      assertThat(members.get(1).deque("all", Long.class).all())
          .containsExactly(1L, 2L, 3L, 1L, 2L, 3L, 1L, 2L, 3L);
    }
  }
}
