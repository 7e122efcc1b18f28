package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.BalsaStartException.Kind;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a member from an outdated copy of its directory, using real files. */
@SystemTest
class FencedTest {
  @TempDir Path directory;

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      files.forEach(file -> {
        try {
          Files.copy(file, to.resolve(from.relativize(file).toString()));
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
    }
  }

  @Test
  void outdatedCopyIsFencedPermanently() throws Exception {
    MemberConfig cluster = Clusters.of(2);
    Path data = directory.resolve("2");
    Path copy = directory.resolve("copy");
    try (EmbeddedMember one = cluster.directory(directory.resolve("1")).start(1)) {
      try (EmbeddedMember two = cluster.directory(data).start(2)) {
        two.map("m", String.class).put("a", "1");
      }
      copy(data, copy);
      try (EmbeddedMember two = cluster.directory(data).start(2)) {
        two.map("m", String.class).put("a", "2");
      }
      try (EmbeddedMember old = cluster.directory(copy).start(2)) {
        assertThatThrownBy(() -> Await.result(old.terminated()))
            .hasCauseInstanceOf(BalsaStartException.class)
            .hasMessageContaining("was permanently fenced by member 1");
      }
      for (int start = 0; start < 3; start++) {
        assertThatExceptionOfType(BalsaStartException.class)
            .isThrownBy(() -> cluster.directory(copy).start(2))
            .satisfies(e -> assertThat(e.kind()).isEqualTo(Kind.FENCED))
            .withMessageContaining("rejoin as a new member");
      }
      try (EmbeddedMember two = cluster.directory(data).start(2)) {
        assertThat(one.map("m", String.class).get("a")).isEqualTo("2");
        assertThat(two.self().id()).isEqualTo(2);
        assertThat(List.of(one.terminated().isDone(), two.terminated().isDone()))
            .containsOnly(false);
      }
    }
  }

  /**
   * The copy was made after the last start, so the boot counter and incarnations do not reveal it.
   * The leader detects it from the entries that the member had acknowledged.
   */
  @Test
  void copyFromCurrentRunIsAlsoFenced() throws Exception {
    // The directory of a running member can be copied only while no table is being written.
    MemberSettings inMemory = Clusters.SETTINGS.withMemory(MemberSettings.DEFAULT.memory());
    MemberConfig cluster = Clusters.of(3).settings(inMemory).observing(new StableLeader());
    Path copy = directory.resolve("copy");
    List<EmbeddedMember> members = new ArrayList<>();
    try {
      for (int member = 1; member <= 3; member++) {
        members.add(cluster.directory(directory.resolve("" + member)).start(member));
      }
      members.get(0).map("m", String.class).put("a", "1");
      Await.until("a member leads", () -> members.stream().anyMatch(EmbeddedMember::isRaftLeader));
      EmbeddedMember leader =
          members.stream().filter(EmbeddedMember::isRaftLeader).findAny().orElseThrow();
      int follower = leader.self().id() == 2 ? 3 : 2;
      members.get(follower - 1).map("m", String.class).get("a");
      copy(directory.resolve("" + follower), copy);
      members.get(follower - 1).map("m", String.class).put("a", "2");
      // The follower may respond before the leader knows that the write is committed.
      long written = members.get(follower - 1).raftNode().status().appliedIndex();
      Await.until(
          "the follower has acknowledged the write",
          () ->
              leader.raftNode().status().followers().stream()
                  .allMatch(each -> each.matchIndex() >= written));
      members.get(follower - 1).close();
      try (EmbeddedMember old = cluster.directory(copy).start(follower)) {
        assertThatThrownBy(() -> Await.result(old.terminated()))
            .hasCauseInstanceOf(BalsaStartException.class)
            .hasMessageContaining("it is missing entries that the member had acknowledged");
      }
      assertThatExceptionOfType(BalsaStartException.class)
          .isThrownBy(() -> cluster.directory(copy).start(follower))
          .satisfies(e -> assertThat(e.kind()).isEqualTo(Kind.FENCED));
      assertThat(leader.map("m", String.class).get("a")).isEqualTo("2");
    } finally {
      members.forEach(EmbeddedMember::close);
    }
  }
}
