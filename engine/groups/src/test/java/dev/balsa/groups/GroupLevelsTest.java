package dev.balsa.groups;

import static dev.balsa.core.ClusterLevel.FIRST;
import static dev.balsa.core.ClusterLevel.TEST;
import static dev.balsa.net.tcp.Members.NEW_BUILD;
import static dev.balsa.net.tcp.Members.OLD_BUILD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Settings;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.net.tcp.Members;
import dev.balsa.node.Build;
import dev.balsa.node.ListMachine;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups that share connections and a directory have separate levels. */
@SystemTest
class GroupLevelsTest {
  private static final LogSettings LOG = LogSettings.DEFAULT.withSizes(64 << 10, 16 << 10);

  @TempDir Path root;
  private final Members members = new Members(3);

  @Test
  void raisedGroupLeavesTheOldMemberOfAnotherGroupRunning() throws Exception {
    try (MultiRaft one = start(1, NEW_BUILD);
        MultiRaft two = start(2, NEW_BUILD);
        MultiRaft three = start(3, OLD_BUILD)) {
      RaftNode raised = startGroup(one, 1, NEW_BUILD, 2);
      startGroup(two, 2, NEW_BUILD, 2);
      raised.propose(Bytes.utf8("needs both members")).get();
      assertThat(raised.upgrade().get()).isEqualTo(TEST);

      RaftNode mixed = startGroup(one, 1, NEW_BUILD, 3);
      RaftNode old = startGroup(three, 3, OLD_BUILD, 3);
      old.propose(Bytes.utf8("needs both members")).get();
      assertThat(mixed.level()).isEqualTo(FIRST);
      assertThat(one.transport().group(3).build(3)).isEqualTo(OLD_BUILD);
    }
  }

  @Test
  void groupMustHaveTheBuildThatPeersAreToldOf() throws IOException {
    try (MultiRaft one = start(1, NEW_BUILD)) {
      assertThatIllegalArgumentException().isThrownBy(() -> startGroup(one, 1, OLD_BUILD, 2));
    }
  }

  private MultiRaft start(long member, Build build) throws IOException {
    Path path = root.resolve("member-" + member);
    DataDirectory data =
        DataDirectory.open(path, Members.CLUSTER, member, Bootstrap.JOINING, build.highestLevel());
    return MultiRaft.start(data, members.settings(data.identity()).withBuild(build));
  }

  /** Group N consists of members 1 and N. */
  private static RaftNode startGroup(MultiRaft host, long member, Build build, int group)
      throws IOException {
    NodeSettings settings =
        NodeSettings.of(member, new Configuration(List.of(1L, (long) group)), member)
            .withConsensus(Settings.DEFAULT.withTimes(1_000, 100))
            .withLimits(NodeLimits.DEFAULT.withTimeouts(120_000, 120_000))
            .withBuild(build);
    return host.startGroup(group, settings, LOG, new ListMachine());
  }
}
