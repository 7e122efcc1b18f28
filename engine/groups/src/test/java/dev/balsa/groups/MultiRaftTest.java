package dev.balsa.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Configuration;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.DataDirectoryException;
import dev.balsa.net.FencedException;
import dev.balsa.net.NetListener;
import dev.balsa.net.tcp.Members;
import dev.balsa.node.Build;
import dev.balsa.node.FileMachine;
import dev.balsa.node.ListMachine;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
class MultiRaftTest {
  private static final LogSettings LOG = LogSettings.DEFAULT.withSizes(64 << 10, 16 << 10);

  @TempDir Path root;
  private final Members members = new Members(2);
  private final List<MultiRaft> started = new ArrayList<>();

  @AfterEach
  void closeAll() {
    started.forEach(MultiRaft::close);
  }

  private DataDirectory open(String name, long member) throws IOException {
    Bootstrap bootstrap = Bootstrap.of(Members.CLUSTER, List.of(1L, 2L));
    return DataDirectory.open(root.resolve(name), Members.CLUSTER, member, bootstrap);
  }

  private MultiRaft start(DataDirectory directory) {
    MultiRaft member = MultiRaft.start(directory, members.settings(directory.identity()));
    started.add(member);
    return member;
  }

  /** Starts a group in which the member is the only voter. */
  private static RaftNode startGroup(MultiRaft member, long id, int group, ListMachine machine)
      throws IOException {
    NodeSettings settings =
        NodeSettings.of(id, new Configuration(List.of(id)), group)
            .withLimits(NodeLimits.DEFAULT.withTimeouts(120_000, 120_000));
    return member.startGroup(group, settings, LOG, machine);
  }

  private void copy(String from, String to) throws IOException {
    try (Stream<Path> files = Files.walk(root.resolve(from))) {
      for (Path file : files.toList()) {
        Files.copy(file, root.resolve(to).resolve(root.resolve(from).relativize(file)));
      }
    }
  }

  private static void awaitKnown(DataDirectory directory, DataDirectory peer) {
    Await.until(
        "the peer is recorded",
        () ->
            directory.knownPeers().stream()
                .anyMatch(known -> known.bootCounter() == peer.identity().bootCounter()));
  }

  @Test
  void restartedPeerFencesStaleDirectoryCopy() throws Exception {
    DataDirectory one = open("one", 1);
    DataDirectory two = open("two", 2);
    start(one);
    MultiRaft second = start(two);
    awaitKnown(one, two);
    awaitKnown(two, one);
    second.close();
    copy("two", "stale");
    open("two", 2).close();
    two = open("two", 2);
    start(two);
    awaitKnown(one, two);
    closeAll();

    MultiRaft stale = start(open("stale", 2));
    RaftNode node = startGroup(stale, 2, 7, new ListMachine());
    start(open("one", 1));

    assertThat(Await.failure(stale.terminated()))
        .isInstanceOf(FencedException.class)
        .hasMessageContaining("stale copy");
    assertThat(node.isTerminated()).isTrue();
    assertThatThrownBy(() -> open("stale", 2))
        .isInstanceOfSatisfying(
            DataDirectoryException.class,
            e -> assertThat(e.problem()).isInstanceOf(DataDirectoryException.Problem.Fenced.class));
  }

  @Test
  void allGroupsStopWhenTheDirectoryDisappears() throws Exception {
    MultiRaft member = start(open("one", 1));
    RaftNode node = startGroup(member, 1, 7, new ListMachine());
    Files.move(root.resolve("one"), root.resolve("elsewhere"));
    assertThat(Await.failure(member.terminated()))
        .isInstanceOfSatisfying(
            FencedException.class, e -> assertThat(e.isDirectoryGone()).isTrue());
    assertThat(node.isTerminated()).isTrue();
  }

  @Test
  void groupsKeepTheirFilesAndSnapshotWhenClosed() throws Exception {
    List<String> commands = IntStream.range(0, 30).mapToObj(i -> "command " + i).toList();
    MultiRaft member = start(open("one", 1));
    for (int group = 7; group <= 8; group++) {
      RaftNode node = startGroup(member, 1, group, new FileMachine());
      Await.result(node.proposeAll(commands.stream().map(Bytes::utf8).toList()).getLast());
    }
    member.close();
    member = start(open("one", 1));
    for (int group = 7; group <= 8; group++) {
      FileMachine machine = new FileMachine();
      assertThat(Await.result(startGroup(member, 1, group, machine).read(machine::applied)))
          .isEqualTo(commands);
      assertThat(machine.inMemory()).isZero();
    }
  }

  @Test
  void groupCanBeRestartedButNotStartedTwice() throws Exception {
    MultiRaft member = start(open("one", 1));
    RaftNode node = startGroup(member, 1, 7, new ListMachine());
    assertThatThrownBy(() -> startGroup(member, 1, 7, new ListMachine()))
        .isInstanceOf(IllegalStateException.class);
    Await.result(node.propose(Bytes.utf8("kept")));
    node.close();
    ListMachine machine = new ListMachine();
    assertThat(Await.result(startGroup(member, 1, 7, machine).read(machine::applied)))
        .containsExactly("kept");
  }

  @Test
  void groupsAreUpgradedSeparatelyAndNewOnesStartAtTheLevelOfTheDirectory() throws Exception {
    Bootstrap bootstrap = Bootstrap.of(Members.CLUSTER, List.of(1L, 2L));
    DataDirectory directory =
        DataDirectory.open(root.resolve("one"), Members.CLUSTER, 1, bootstrap, ClusterLevel.TEST);
    Build build = new Build("1.1.0", ClusterLevel.TEST);
    MultiRaft member =
        MultiRaft.start(directory, members.settings(directory.identity()).withBuild(build));
    started.add(member);
    NodeSettings settings = NodeSettings.of(1, new Configuration(List.of(1L)), 7).withBuild(build);
    RaftNode first = member.startGroup(1, settings, LOG, new ListMachine());
    RaftNode second = member.startGroup(2, settings, LOG, new ListMachine());
    for (RaftNode node : List.of(first, second, first, second)) {
      Await.result(node.propose(Bytes.utf8("command")));
    }
    assertThat(directory.level()).isEqualTo(ClusterLevel.FIRST);

    assertThat(Await.result(first.upgrade())).isEqualTo(ClusterLevel.TEST);
    assertThat(directory.level()).isEqualTo(ClusterLevel.TEST);
    second.close();
    RaftNode restarted = member.startGroup(2, settings, LOG, new ListMachine());
    assertThat(Await.result(restarted.read(restarted::level))).isEqualTo(ClusterLevel.FIRST);
    RaftNode third = member.startGroup(3, settings, LOG, new ListMachine());
    Await.until("the new group is raised", () -> third.level() == ClusterLevel.TEST);
  }

  @Test
  void groupOverLimitDoesNotKeepDirectoryLocked() throws Exception {
    DataDirectory directory = open("one", 1);
    try (MultiRaft member =
        MultiRaft.start(
            directory,
            members.settings(directory.identity()),
            HostLimits.DEFAULT.withGroupsMax(1),
            GroupLimits.DEFAULT,
            NetListener.NONE)) {
      startGroup(member, 1, 7, new ListMachine());
      assertThatThrownBy(() -> startGroup(member, 1, 8, new ListMachine()))
          .hasMessageContaining("groupsMax is 1");
    }
    open("one", 1).close();
  }

  @Test
  void failedStartReleasesDirectory() throws Exception {
    try (ServerSocket occupied = new ServerSocket()) {
      occupied.bind(members.address(1));
      assertThatThrownBy(() -> start(open("one", 1))).isInstanceOf(UncheckedIOException.class);
    }
    open("one", 1).close();
  }
}
