package dev.balsa.bench.groups;

import dev.balsa.bench.framework.MapStateMachine;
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
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** One member of many groups, with threads, a disk and connections of its own. */
record GroupsMember(
    long id, Configuration voters, long directoryId, MultiRaft groups, List<RaftNode> nodes)
    implements AutoCloseable {
  private static final long CLUSTER_ID = 0xBE7CL;

  /** Small, because each group has such files and buffers. */
  private static final LogSettings LOG =
      LogSettings.STANDARD.withSizes(64 << 10, 16 << 10).withMemory(16 << 10, 64 << 10);

  /**
   * A member without groups.
   *
   * @param folder should not exist
   * @param addresses of all members
   */
  static GroupsMember start(
      Path folder, long id, Map<Long, InetSocketAddress> addresses, int groupsMax, int logThreads)
      throws IOException {
    DataDirectory directory =
        DataDirectory.open(
            folder, CLUSTER_ID, id, Bootstrap.of(CLUSTER_ID, List.copyOf(addresses.keySet())));
    InetSocketAddress bind = Objects.requireNonNull(addresses.get(id));
    return new GroupsMember(
        id,
        new Configuration(List.copyOf(addresses.keySet())),
        directory.identity().directoryId(),
        MultiRaft.start(
            directory,
            NetSettings.of(directory.identity(), bind, addresses),
            HostLimits.STANDARD.withGroupsMax(groupsMax).withThreads(logThreads, 1),
            GroupLimits.STANDARD,
            NetListener.NONE),
        new ArrayList<>());
  }

  /** Takes part in the next group. */
  void addGroup() throws IOException {
    int group = nodes.size();
    long seed = directoryId + 31L * group;
    nodes.add(
        groups.startGroup(group, NodeSettings.of(id, voters, seed), LOG, new MapStateMachine()));
  }

  /** Whether it knows a leader of each of its groups. */
  boolean isLed() {
    return nodes.stream().allMatch(node -> node.status().leader() != HardState.NONE);
  }

  /** Frames that have left it. */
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
