package dev.balsa.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.log.LogSettings;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.node.ListMachine;
import dev.balsa.node.MemoryNetwork;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.RequestException;
import dev.balsa.node.Transport;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.node.driver.RealTimers;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests many groups on three members, with real threads and files and an in-memory network. */
@SystemTest
class RaftHostTest {
  private static final int GROUPS = 20;
  private static final LogSettings LOG =
      LogSettings.DEFAULT.withSizes(64 << 10, 16 << 10).withMemory(16 << 10, 64 << 10);
  private static final Configuration VOTERS = new Configuration(List.of(1L, 2L, 3L));

  @TempDir Path directory;
  private final Map<Long, RaftHost> hosts = new HashMap<>();
  private final Map<Integer, MemoryNetwork> networks = new HashMap<>();
  private final Map<Integer, Map<Long, RaftNode>> nodes = new HashMap<>();
  private final Map<Integer, Map<Long, ListMachine>> machines = new HashMap<>();
  private NodeLimits limits = RealTimers.LIMITS;
  private long seed;

  @BeforeEach
  void startHosts() {
    for (long member : VOTERS.voters()) {
      hosts.put(member, RaftHost.start(HostLimits.DEFAULT, "test-" + member));
    }
  }

  @AfterEach
  void closeHosts() {
    // Otherwise a leader might wait for a transfer to a member whose host was just closed.
    nodes.values().forEach(group -> group.values().forEach(RaftNode::shutdown));
    hosts.values().forEach(RaftHost::close);
    assertThat(hosts.values()).allSatisfy(host -> assertThat(host.groups()).isZero());
    Await.until("all threads have exited", () -> threads() == 0);
  }

  private static long threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("balsa-test-"))
        .count();
  }

  private RaftHost host(long member) {
    return Objects.requireNonNull(hosts.get(member));
  }

  private SegmentedLog log(int group, long member) throws Exception {
    Path home = directory.resolve("member-" + member).resolve("group-" + group);
    return SegmentedLog.open(FileDisk.at(Files.createDirectories(home)), LOG);
  }

  private RaftNode start(int group, long member) throws Exception {
    NodeSettings settings =
        new NodeSettings(member, VOTERS, RealTimers.STABLE_LEADER, limits, seed++);
    MemoryNetwork network = networks.computeIfAbsent(group, none -> new MemoryNetwork());
    ListMachine machine = new ListMachine();
    RaftNode node =
        host(member).start(settings, log(group, member), network.transport(member), machine);
    nodes.computeIfAbsent(group, none -> new HashMap<>()).put(member, node);
    machines.computeIfAbsent(group, none -> new HashMap<>()).put(member, machine);
    return node;
  }

  private void startGroups(int count) throws Exception {
    for (int group = 1; group <= count; group++) {
      for (long member : VOTERS.voters()) {
        start(group, member);
      }
      // Member 3 leads group 1, member 1 group 2, member 2 group 3, and so on.
      RealTimers.elect(node(group, 1 + (group + 1) % 3), nodes.get(group).values());
    }
  }

  private RaftNode node(int group, long member) {
    return Objects.requireNonNull(Objects.requireNonNull(nodes.get(group)).get(member));
  }

  private List<String> applied(int group, long member) {
    return Objects.requireNonNull(Objects.requireNonNull(machines.get(group)).get(member))
        .applied();
  }

  private static CompletableFuture<Bytes> write(RaftNode node, String command) {
    return node.propose(Bytes.utf8(command));
  }

  @Test
  void groupsShareThreadsAndKeepSeparateState() throws Exception {
    startGroups(GROUPS);
    List<CompletableFuture<Bytes>> responses = new ArrayList<>();
    for (int group = 1; group <= GROUPS; group++) {
      for (long member : VOTERS.voters()) {
        responses.add(write(node(group, member), "group " + group + " by " + member));
      }
    }
    for (CompletableFuture<Bytes> response : responses) {
      Await.result(response);
    }
    for (int group = 1; group <= GROUPS; group++) {
      String own = "group " + group + " by ";
      for (long member : VOTERS.voters()) {
        int number = group;
        Await.result(node(group, member).read(() -> true));
        assertThat(applied(number, member)).hasSize(3).allMatch(text -> text.startsWith(own));
      }
    }
    // One thread each for consensus, appliers, snapshots and segments, and four for logs.
    assertThat(threads()).isEqualTo(3 * 8);
    assertThat(host(1).groups()).isEqualTo(GROUPS);
  }

  @Test
  void failedGroupDoesNotStopOthers() throws Exception {
    startGroups(3);
    Await.result(write(node(2, 1), "before"));
    CompletableFuture<Bytes> poisoned = node(2, 1).propose(ListMachine.POISON);
    assertThat(Await.failure(poisoned)).isInstanceOf(RequestException.class);
    // Without a majority the last member never learns that the command is committed.
    assertThat(Await.failure(node(2, 1).terminated())).hasMessageContaining("cannot apply entry");
    for (int group : List.of(1, 3)) {
      for (long member : VOTERS.voters()) {
        Await.result(write(node(group, member), "after"));
        assertThat(node(group, member).status().phase()).isEqualTo(NodeStatus.Phase.RUNNING);
      }
    }
    assertThat(host(1).groups()).isEqualTo(2);
  }

  @Test
  void restartsGroupWhileOthersRun() throws Exception {
    startGroups(2);
    Await.result(write(node(1, 2), "one"));
    node(1, 2).close();
    assertThat(host(2).groups()).isEqualTo(1);
    Await.result(write(node(2, 2), "meanwhile"));
    start(1, 2);
    Await.result(node(1, 2).read(() -> true));
    assertThat(applied(1, 2)).containsExactly("one");
  }

  @Test
  void survivesMemberShutdown() throws Exception {
    startGroups(GROUPS);
    for (int group = 1; group <= GROUPS; group++) {
      Await.result(write(node(group, 1), "first"));
    }
    host(3).close();
    assertThat(host(3).groups()).isZero();
    List<CompletableFuture<Bytes>> responses = new ArrayList<>();
    for (int group = 1; group <= GROUPS; group++) {
      responses.add(write(node(group, 1), "second"));
    }
    for (CompletableFuture<Bytes> response : responses) {
      assertThat(Await.result(response).utf8()).isEqualTo("2");
    }
  }

  /** Pending requests must time out even if the group is otherwise idle. */
  @Test
  void uncommittableWriteTimesOut() throws Exception {
    limits = limits.withTimeouts(500, RealTimers.TIMEOUT_MILLIS);
    startGroups(1);
    long leader = node(1, 1).status().leader();
    Objects.requireNonNull(networks.get(1)).isolate(leader);
    assertThat(Await.failure(write(node(1, leader), "never"))).isInstanceOf(RequestException.class);
  }

  @Test
  void enforcesGroupsMax() throws Exception {
    RaftHost old = host(1);
    old.close();
    hosts.put(1L, RaftHost.start(HostLimits.DEFAULT.withGroupsMax(2), "test-1"));
    start(1, 1);
    start(2, 1);
    try (SegmentedLog log = log(3, 1)) {
      Transport transport = new MemoryNetwork().transport(1);
      NodeSettings settings = NodeSettings.of(1, VOTERS, 1);
      assertThatThrownBy(() -> host(1).start(settings, log, transport, new ListMachine()))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("runs 2 groups (groupsMax is 2)");
      assertThatThrownBy(() -> old.start(settings, log, transport, new ListMachine()))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("closed");
    }
    node(1, 1).close();
    start(3, 1);
  }

  @Test
  void hungStateMachineDoesNotBlockHostClose() throws Exception {
    CountDownLatch hangs = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    NodeLimits hasty = RealTimers.LIMITS.withTimeouts(RealTimers.TIMEOUT_MILLIS, 50);
    NodeSettings alone = NodeSettings.of(1, new Configuration(List.of(1L)), 7).withLimits(hasty);
    RaftNode node =
        host(1)
            .start(
                alone,
                log(9, 1),
                new MemoryNetwork().transport(1),
                entry -> {
                  hangs.countDown();
                  awaitUninterruptibly(release);
                  return Bytes.EMPTY;
                });
    CompletableFuture<Bytes> never = write(node, "never answered");
    hangs.await();
    host(1).close();
    assertThat(Await.failure(never)).isInstanceOf(RequestException.Unknown.class);
    assertThat(Await.failure(node.terminated()))
        .hasMessageContaining("did not stop within")
        .hasMessageContaining("balsa-test-1-applier is in");
    release.countDown();
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void validatesLimits() {
    assertThatThrownBy(() -> HostLimits.DEFAULT.withGroupsMax(0))
        .hasMessage("groupsMax is 0; it must be from 1 to 100000");
    assertThatThrownBy(() -> HostLimits.DEFAULT.withThreads(0, 1))
        .hasMessage("logThreads is 0; it must be from 1 to 64");
    assertThatThrownBy(() -> HostLimits.DEFAULT.withThreads(1, 65))
        .hasMessage("applierThreads is 65; it must be from 1 to 64");
    assertThatThrownBy(() -> HostLimits.DEFAULT.withQuiescence(-1, 30_000))
        .hasMessage("quietMillis is -1; it must be from 0 to 3600000");
    assertThatThrownBy(() -> HostLimits.DEFAULT.withQuiescence(5_000, 99))
        .hasMessage("quiescedMillisMax is 99; it must be from 100 to 3600000");
    assertThatThrownBy(() -> new HostLimits(1, 1, 1, 0, 100, 51))
        .hasMessage("gridMillis is 51; it must be from 1 to 50");
  }
}
