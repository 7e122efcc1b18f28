package dev.balsa.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Clusters;
import dev.balsa.StableLeader;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.net.NetEvent;
import dev.balsa.node.admission.RejectionReason;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clusters that are restored from one backup, with the same name and at the same addresses. */
@SystemTest
class RestoredClusterTest {
  @TempDir Path directory;
  private final MemberConfig cluster = Clusters.of(3).observing(new StableLeader());
  private Path backup;

  @BeforeEach
  void backUp() throws IOException {
    backup = directory.resolve("backup");
    try (EmbeddedMember one = member("former", 1).start(1);
        EmbeddedMember two = member("former", 2).start(2)) {
      one.map("m", String.class).put("k", "saved");
      assertThat(two.map("m", String.class).get("k")).isEqualTo("saved");
      Backups.create(directory.resolve("former2"), backup);
    }
  }

  private MemberConfig member(String restore, long id) {
    return cluster.directory(directory.resolve(restore + id));
  }

  private MemberConfig restored(String restore, long id) throws IOException {
    Backups.restore(backup, member(restore, id), id);
    return member(restore, id);
  }

  @Test
  void restoresNeverMixAndLaterOneStartsAhead() throws Exception {
    // Prepared first but started last, because only the start time matters.
    MemberConfig second1 = restored("second", 1);
    MemberConfig second2 = restored("second", 2);
    long id;
    long term;
    long revision;
    try (EmbeddedMember two = restored("first", 2).start(2);
        EmbeddedMember three = restored("first", 3).start(3)) {
      two.map("m", String.class).put("k", "first");
      assertThat(three.map("m", String.class).get("k")).isEqualTo("first");
      id = three.identity().bootstrapId();
      term = three.raftNode().status().term();
      revision = three.store().revision();
    }
    try (EmbeddedMember one = second1.start(1);
        EmbeddedMember two = second2.start(2)) {
      assertThat(one.map("m", String.class).get("k")).isEqualTo("saved");
      assertThat(two.map("m", String.class).get("k")).isEqualTo("saved");
      assertThat(one.identity().bootstrapId())
          .isEqualTo(two.identity().bootstrapId())
          .isNotEqualTo(id);
      assertThat(one.raftNode().status().term()).isGreaterThan(term);
      assertThat(one.store().view().compactRevision()).isGreaterThan(revision);

      CompletableFuture<NetEvent> outcome = new CompletableFuture<>();
      MemberConfig leftover =
          member("first", 3)
              .netListener(event -> {
                if (event instanceof NetEvent.Connected
                    || (event instanceof NetEvent.Rejected rejected && rejected.member() == 1)) {
                  outcome.complete(event);
                }
              });
      try (EmbeddedMember three = leftover.start(3)) {
        assertThat(Await.result(outcome))
            .isInstanceOfSatisfying(
                NetEvent.Rejected.class,
                rejected ->
                    assertThat(rejected.reason()).isEqualTo(RejectionReason.BOOTSTRAP_MISMATCH));
        assertThat(three.identity().bootstrapId()).isEqualTo(id);
      }

      // The running members are at the former addresses, but belong to this restore.
      try (EmbeddedMember late = restored("second", 3).start(3)) {
        assertThat(late.map("m", String.class).get("k")).isEqualTo("saved");
      }
    }
  }

  @Test
  @SuppressWarnings("try") // The members only have to run.
  void rejectsRestoreWhileFormerClusterRuns() {
    try (EmbeddedMember one = member("former", 1).start(1);
        EmbeddedMember two = member("former", 2).start(2)) {
      assertThatThrownBy(() -> restored("new", 3)).hasMessageContaining("still has a majority");
      assertThat(directory.resolve("new3")).doesNotExist();
    }
  }
}
