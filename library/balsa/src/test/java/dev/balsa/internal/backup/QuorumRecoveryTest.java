package dev.balsa.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration.Address;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.internal.member.MemberAssembly;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.member.MemberSettings;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.files.CrashPoints;
import dev.balsa.testing.files.CrashPoints.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuorumRecoveryTest {
  private static final MemberSettings SETTINGS =
      MemberSettings.DEFAULT
          .with(MemberSettings.DEFAULT.store().withCommandBytes(2048))
          .with(MemberSettings.DEFAULT.consensus().withCommandBytes(2048, 1 << 20))
          .with(LogSettings.DEFAULT.withSizes(4096, 2048));
  private static final Entry WRITE = new Entry(1, 1, EntryKind.COMMAND, Bytes.utf8("write"));

  private static MemberConfig cluster(Path root, String name, String... addresses) {
    return MemberConfig.at(addresses)
        .name(name)
        .settings(SETTINGS)
        .directory(root.resolve("data"));
  }

  private static void fill(Path root) throws IOException {
    MemberConfig former = cluster(root, "former", "a:1", "b:1", "c:1");
    try (DataDirectory data = MemberAssembly.openDirectory(former, 1);
        SegmentedLog log = MemberAssembly.openLog(data, former)) {
      log.append(new HardState(1, 2), List.of(WRITE));
      log.sync();
    }
  }

  private static NewCluster.Survivor survivor(Path root) {
    return QuorumRecovery.survivor("former", "new", root.resolve("data"), 1);
  }

  private static void recover(Path root) throws IOException {
    NewCluster.createMember(survivor(root), cluster(root, "new", "a:1"), 1, /* force= */ true);
  }

  @Test
  @FaultsTest
  void recoveryCanBeInterruptedAtAnyStep() throws IOException {
    CrashPoints.check(
        QuorumRecoveryTest::fill,
        QuorumRecoveryTest::recover,
        root -> {
          NewCluster.Survivor found = survivor(root);
          MemberConfig cluster = cluster(root, found.formerName(), "a:1");
          try (DataDirectory data = MemberAssembly.openDirectory(cluster, 1);
              SegmentedLog log = MemberAssembly.openLog(data, cluster)) {
            assertThat(log.read(1, 1).getFirst()).isEqualTo(WRITE);
            if (found.formerName().equals("former")) {
              assertThat(log.lastIndex()).as("the log in the former cluster").isEqualTo(1);
            }
            if (found.data().members().voters().size() > 1) {
              return Result.ABSENT;
            }
            assertThat(log.read(2, 1).getFirst().kind())
                .as("the restore, which precedes the configuration")
                .isEqualTo(EntryKind.COMMAND);
            return Result.IN_USE;
          }
        });
  }

  @Test
  void recoveryIsRepeatedOnlyUntilTheNewClusterHasStarted(@TempDir Path root) throws IOException {
    fill(root);
    recover(root);
    assertThat(survivor(root).formerName()).isEqualTo("new");
    try (DataDirectory data = MemberAssembly.openDirectory(cluster(root, "new", "a:1"), 1)) {
      data.startedWith(List.of(new Address(1, "a:1")));
    }
    assertThatThrownBy(() -> survivor(root)).isInstanceOf(BalsaStartException.class);
  }
}
