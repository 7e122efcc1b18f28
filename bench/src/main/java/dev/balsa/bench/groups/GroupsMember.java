package dev.balsa.bench.groups;

import dev.balsa.bench.framework.MapStateMachine;
import dev.balsa.bench.framework.MemberConfig;
import dev.balsa.core.Configuration;
import dev.balsa.core.HardState;
import dev.balsa.groups.GroupLimits;
import dev.balsa.groups.HostLimits;
import dev.balsa.groups.MultiRaft;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.net.NetListener;
import dev.balsa.net.NetSettings;
import dev.balsa.net.PeerConnectionStatus;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.driver.RaftNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** One member of many groups, with its own threads, data directory and connections. */
record GroupsMember(
    long id, Configuration voters, long directoryId, MultiRaft groups, List<RaftNode> nodes)
    implements AutoCloseable {
  private static final long CLUSTER_ID = 0xBE7CL;

  /** Small, because each group has its own segments and buffers. */
  private static final LogSettings LOG =
      LogSettings.DEFAULT.withSizes(64 << 10, 16 << 10).withMemory(16 << 10, 64 << 10);

  /** Starts a member without groups. */
  static GroupsMember start(MemberConfig config, int groupsMax, int logThreads) throws IOException {
    DataDirectory directory =
        DataDirectory.open(
            config.directory(), CLUSTER_ID, config.id(), Bootstrap.of(CLUSTER_ID, config.ids()));
    return new GroupsMember(
        config.id(),
        new Configuration(config.ids()),
        directory.identity().directoryId(),
        MultiRaft.start(
            directory,
            NetSettings.of(directory.identity(), config.address(), config.addressesById()),
            HostLimits.DEFAULT.withGroupsMax(groupsMax).withThreads(logThreads, 1),
            GroupLimits.DEFAULT,
            NetListener.NONE),
        new ArrayList<>());
  }

  /** Joins the next group. */
  void addGroup() throws IOException {
    int group = nodes.size();
    long seed = directoryId + 31L * group;
    nodes.add(
        groups.startGroup(group, NodeSettings.of(id, voters, seed), LOG, new MapStateMachine()));
  }

  /** Returns whether this member has a leader in every group. */
  boolean hasLeaders() {
    return nodes.stream().allMatch(node -> node.status().leader() != HardState.NONE);
  }

  /** Returns the number of frames sent. */
  long frames() {
    return groups.transport().status().values().stream()
        .mapToLong(PeerConnectionStatus::framesOut)
        .sum();
  }

  @Override
  public void close() {
    groups.close();
  }
}
