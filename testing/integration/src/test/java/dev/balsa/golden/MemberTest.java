package dev.balsa.golden;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.ClusterLevel;
import dev.balsa.internal.backup.NewCluster;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.kv.requests.RestoreRequest;
import dev.balsa.log.backup.LogBackup;
import dev.balsa.node.Build;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts real members from the golden files. */
@SystemTest
final class MemberTest {
  @TempDir Path directory;

  @ParameterizedTest
  @MethodSource("dev.balsa.golden.GoldenFile#levels")
  void aNewerBuildLeavesADirectoryThatTheOlderOneCanUse(int level) throws Exception {
    for (String name : List.of("directory", "directory-with-tables")) {
      MemberConfig cluster =
          cluster(new GoldenFile(level, name).extractTo(directory.resolve(name)));
      use(cluster, ClusterLevel.TEST, 0);
      use(cluster, level, 1);
    }
  }

  @ParameterizedTest
  @MethodSource("dev.balsa.golden.GoldenFile#levels")
  void aMemberStartsFromABackup(int level) throws Exception {
    LogBackup backup =
        LogBackup.open(
            new GoldenFile(level, "backup").extractTo(directory.resolve("backup")), level);
    MemberConfig cluster = cluster(directory.resolve("restored"));
    NewCluster.createMember(
        new NewCluster.Backup(backup, backup.lastIndex(), new RestoreRequest()),
        cluster,
        1,
        /* force= */ true);
    use(cluster, level, 0);
  }

  private static MemberConfig cluster(Path data) {
    return MemberConfig.at(Directories.ADDRESS)
        .listen("127.0.0.1:0")
        .directory(data)
        .machine(Ledger::new);
  }

  /** Checks the state, and changes it both before and after a snapshot. */
  private static void use(MemberConfig cluster, int highestLevel, int earlierUses)
      throws Exception {
    try (EmbeddedMember member = cluster.build(new Build("1.0.0", highestLevel)).start(1)) {
      assertThat(member.waitUntilReady(Duration.ofMinutes(1))).isTrue();
      assertThat(member.raftNode().level()).isLessThan(ClusterLevel.TEST);
      assertThat(member.value("greeting", String.class).get()).isEqualTo("hello");
      assertThat(member.machine(Ledger.class).apply(new Ledger.Deposit("ann", 100)))
          .contains(2.75 + earlierUses);
      member.raftNode().takeSnapshot().get();
      assertThat(member.counter("visits").addAndGet(1)).isEqualTo(4 + earlierUses);
    }
  }
}
