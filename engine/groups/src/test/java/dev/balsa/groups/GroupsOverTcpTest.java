package dev.balsa.groups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.net.NetListener;
import dev.balsa.net.tcp.Members;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.StateMachine;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests many groups on three members, with real threads, files and sockets. */
@SystemTest
@Execution(ExecutionMode.CONCURRENT)
class GroupsOverTcpTest {
  private static final int GROUPS = 30;
  private static final LogSettings LOG =
      LogSettings.DEFAULT.withSizes(64 << 10, 16 << 10).withMemory(16 << 10, 64 << 10);
  private static final HostLimits LIMITS = HostLimits.DEFAULT.withQuiescence(1_000, 600_000);
  private static final Configuration VOTERS = new Configuration(List.of(1L, 2L, 3L));
  private static final Bytes POISON = Bytes.utf8("poison");

  @TempDir Path directory;
  private final Members members = new Members(3);
  private final Map<Long, Site> sites = new TreeMap<>();

  /** The groups and nodes of one member. */
  private record Site(MultiRaft groups, List<RaftNode> nodes) {}

  private static final class Words implements StateMachine {
    final List<String> applied = new CopyOnWriteArrayList<>();

    @Override
    public Bytes apply(Entry entry) {
      if (entry.payload().equals(POISON)) {
        throw new IllegalArgumentException("poisoned");
      }
      applied.add(entry.payload().utf8());
      return entry.payload();
    }
  }

  @AfterEach
  void closeAll() throws Exception {
    for (long member : List.copyOf(sites.keySet())) {
      close(member);
    }
  }

  @AfterAll
  static void awaitThreads() {
    Await.until("all threads have exited", () -> threads() == 0);
  }

  private static long threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread ->
            thread.getName().matches("balsa-[123]-(consensus|log-.|applier|snapshots|segments)"))
        .count();
  }

  private void open(long member) throws Exception {
    DataDirectory data =
        DataDirectory.open(
            directory.resolve("member-" + member), Members.CLUSTER, member, Bootstrap.JOINING);
    Site site =
        new Site(
            MultiRaft.start(
                data,
                members.settings(data.identity()),
                LIMITS,
                GroupLimits.DEFAULT,
                NetListener.NONE),
            new ArrayList<>());
    sites.put(member, site);
    for (int group = 0; group < GROUPS; group++) {
      site.nodes().add(node(site, member, group));
    }
  }

  private static RaftNode node(Site site, long member, int group) throws Exception {
    return site.groups()
        .startGroup(group, Members.nodeSettings(member, 1_000 * member + group), LOG, new Words());
  }

  private void openAll() throws Exception {
    for (long member : VOTERS.voters()) {
      open(member);
    }
  }

  private Site site(long member) {
    return Objects.requireNonNull(sites.get(member));
  }

  private RaftNode node(long member, int group) {
    return site(member).nodes().get(group);
  }

  private void close(long member) throws Exception {
    Site site = Objects.requireNonNull(sites.remove(member));
    // Simulate a killed process: the others see only the connections close.
    site.groups().transport().close();
    site.groups().close();
  }

  private void writeToAll(long member, String word) throws Exception {
    List<CompletableFuture<Bytes>> responses = new ArrayList<>();
    for (int group = 0; group < GROUPS; group++) {
      responses.add(node(member, group).propose(Bytes.utf8(word + " in " + group)));
    }
    for (int group = 0; group < GROUPS; group++) {
      assertThat(Await.result(responses.get(group)).utf8()).isEqualTo(word + " in " + group);
    }
  }

  private void awaitQuiescence() {
    Await.until(
        "all groups are quiesced",
        () ->
            sites.values().stream()
                .allMatch(site -> site.groups().host().quiescedGroups() == GROUPS));
  }

  @Test
  void survivesMemberCrashWhileActiveOrQuiesced() throws Exception {
    openAll();
    writeToAll(1, "first");
    writeToAll(2, "second");
    awaitQuiescence();
    long frames = site(1).groups().transport().status().get(2L).framesOut();
    writeToAll(3, "third");
    assertThat(site(1).groups().transport().status().get(2L).framesOut()).isGreaterThan(frames);
    awaitQuiescence();
    close(3);
    // A write that is forwarded before the loss is noticed would have an unknown outcome.
    Await.until(
        "member 1 follows member 3 in no group",
        () -> site(1).nodes().stream().noneMatch(node -> node.status().leader() == 3));
    writeToAll(1, "fourth");
    awaitQuiescence();
    open(3);
    Await.until(
        "member 3 has caught up",
        () -> {
          for (int group = 0; group < GROUPS; group++) {
            if (node(3, group).status().appliedIndex() < node(1, group).status().appliedIndex()) {
              return false;
            }
          }
          return true;
        });
    writeToAll(3, "fifth");
    assertThat(site(2).groups().transport().groups()).isEqualTo(GROUPS);
  }

  @Test
  void failedGroupDoesNotAffectOthers() throws Exception {
    openAll();
    writeToAll(1, "first");
    // A follower might never learn that the command is committed, because the others stop first.
    long leader = node(1, 7).status().leader();
    RaftNode poisoned = node(leader, 7);
    assertThat(Await.failure(poisoned.propose(POISON))).isNotNull();
    assertThat(Await.failure(poisoned.terminated())).hasMessageContaining("cannot apply entry");
    assertThat(site(leader).groups().transport().groups()).isEqualTo(GROUPS - 1);
    for (int group = 0; group < GROUPS; group++) {
      assertThat(node(leader, group).status().phase())
          .isEqualTo(group == 7 ? NodeStatus.Phase.FAILED : NodeStatus.Phase.RUNNING);
    }
    for (int group = 0; group < GROUPS; group++) {
      if (group != 7) {
        Await.result(node(3, group).propose(Bytes.utf8("second")));
      }
    }
  }

  @Test
  void replacesLeaderThatLeavesOneQuiescedGroup() throws Exception {
    openAll();
    writeToAll(1, "first");
    awaitQuiescence();
    long leader = node(1, 5).status().leader();
    long other = leader == 1 ? 2 : 1;
    long elsewhere = node(1, 6).status().term();
    // The process and its connections stay up. The node is not closed, so it does not transfer
    // leadership.
    site(leader).groups().transport().group(5).close();
    Await.until(
        "another member is the leader",
        () -> {
          long now = node(other, 5).status().leader();
          return now != 0 && now != leader;
        });
    assertThat(node(1, 6).status().term()).isEqualTo(elsewhere);
  }
}
