package dev.balsa.cli.server;

import static dev.balsa.cli.server.EtcdFixture.TIMEOUT;
import static dev.balsa.cli.server.EtcdFixture.initialCluster;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.cli.Run;
import dev.balsa.core.Configuration;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.MemberRemoveRequest;
import dev.balsa.exception.RejectedException;
import dev.balsa.node.NodeStatus;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Makes the same changes through the library, etcd's API and {@code balsa.Admin}. The election
 * timeout is {@link InProcessMember#ELECTION_MILLIS 5 seconds}.
 */
@SystemTest
@Execution(ExecutionMode.CONCURRENT)
class ChangeRoutesTest {
  enum Route {
    LIBRARY,
    ETCD,
    ADMIN
  }

  @TempDir Path directory;
  private final List<EtcdFixture> all = new ArrayList<>();
  private final List<EtcdFixture> running = new ArrayList<>();

  @BeforeEach
  void startThreeMembers() throws Exception {
    all.addAll(EtcdFixture.of(directory, 4));
    running.addAll(all.subList(0, 3));
    for (EtcdFixture member : running) {
      member.start(initialCluster(running.toArray(EtcdFixture[]::new)));
    }
    for (EtcdFixture member : running) {
      member.ready();
    }
  }

  @AfterEach
  void stop() {
    all.forEach(EtcdFixture::close);
  }

  @ParameterizedTest
  @EnumSource
  void changesSurviveNewLeadersAndSayWhyTheyFail(Route route) throws Exception {
    EtcdFixture first = leader();
    EtcdFixture asked = follower();
    EtcdFixture added = all.getLast();

    // The leader stops while a new voter has yet to start.
    FutureTask<Boolean> addition = new FutureTask<>(() -> addVoter(route, asked, added), true);
    Thread.startVirtualThread(addition);
    Await.until(
        "the addition is committed",
        () -> status(asked).members().isCommitted() && members(asked).isStaging());
    first.close();
    added.start(
        "--initial-cluster-state=existing", initialCluster(all.toArray(EtcdFixture[]::new)));
    addition.get();
    added.ready();
    Await.until("the new member votes", () -> members(asked).isStable());
    assertThat(members(asked).voters()).hasSize(4);

    // A member that is not running is removed, and then the leader removes itself.
    running.set(running.indexOf(first), added);
    remove(route, asked, first);
    EtcdFixture second = leader();
    long secondId = status(second).member();
    remove(route, second, second);
    running.remove(second);
    running.getFirst().members();
    assertThat(members(running.getFirst()).members()).hasSize(2).doesNotContain(secondId);

    // The last voter stays.
    remove(route, running.getFirst(), running.removeLast());
    EtcdFixture last = running.getFirst();
    assertThatThrownBy(() -> remove(route, last, last))
        .isInstanceOfAny(
            RejectedException.class, ClientException.Rejected.class, IllegalStateException.class)
        .hasMessageMatching("(?s).*(1 to \\d+ voters|not enough started members).*");
  }

  @Test
  void commandsAcceptNamesAndEtcdIdsAndShowWhatTheyWaitFor() throws Exception {
    EtcdFixture target = follower();
    assertThat(admin(target, "transfer", target.name).out()).contains(target.name + " is now");
    assertThat(leader()).isSameAs(target);
    Run unknown = run(target, "member", "remove", "m9");
    assertThat(unknown.code()).isEqualTo(2);
    assertThat(unknown.err()).contains("m0 (" + Long.toHexString(all.getFirst().id()) + ")");

    EtcdFixture removed = follower();
    admin(target, "member", "remove", Long.toHexString(removed.id()));
    assertThat(target.members()).noneMatch(member -> member.getName().equals(removed.name));

    Run waiting = run(target, "member", "add", "7", "127.0.0.1:1", "--timeout=8");
    assertThat(waiting.code()).isEqualTo(8);
    assertThat(waiting.err()).contains("Waiting for member 7 (127.0.0.1:1) to start and catch up.");
  }

  private static void addVoter(Route route, EtcdFixture asked, EtcdFixture added) {
    String address = "127.0.0.1:" + added.peerPort;
    switch (route) {
      case LIBRARY -> asked.member().addVoter(4, address);
      case ETCD -> asked.add(added.peerUrl(), /* isLearner= */ false);
      case ADMIN -> admin(asked, "member", "add", "4", address);
    }
  }

  private static void remove(Route route, EtcdFixture asked, EtcdFixture removed) {
    long etcdId =
        asked.members().stream()
            .filter(member -> member.getPeerURLsList().contains(removed.peerUrl()))
            .findFirst()
            .orElseThrow()
            .getID();
    switch (route) {
      case LIBRARY ->
          asked
              .member()
              .removeMember(
                  members(asked).addresses().stream()
                      .filter(each -> each.address().equals("127.0.0.1:" + removed.peerPort))
                      .findFirst()
                      .orElseThrow()
                      .member());
      case ETCD ->
          asked
              .grpc()
              .call(
                  Rpc.MEMBER_REMOVE,
                  MemberRemoveRequest.newBuilder().setID(etcdId).build(),
                  TIMEOUT);
      case ADMIN -> admin(asked, "member", "remove", Long.toHexString(etcdId));
    }
  }

  private static Run admin(EtcdFixture asked, String... command) {
    Run run = run(asked, command);
    if (run.code() != 0) {
      throw new IllegalStateException("exit code " + run.code() + ": " + run.err());
    }
    return run;
  }

  private static Run run(EtcdFixture asked, String... command) {
    List<String> line = new ArrayList<>(List.of(command));
    line.add("--endpoints=127.0.0.1:" + asked.clientPort);
    return Run.client(line.toArray(String[]::new));
  }

  private EtcdFixture leader() {
    Await.until("a member leads", () -> running.stream().anyMatch(ChangeRoutesTest::leads));
    return running.stream().filter(ChangeRoutesTest::leads).findFirst().orElseThrow();
  }

  private EtcdFixture follower() {
    EtcdFixture leader = leader();
    return running.stream().filter(member -> !member.equals(leader)).findFirst().orElseThrow();
  }

  private static boolean leads(EtcdFixture member) {
    return status(member).leader() == status(member).member();
  }

  private static NodeStatus status(EtcdFixture member) {
    return member.member().raftNode().status();
  }

  private static Configuration members(EtcdFixture member) {
    return status(member).members().configuration();
  }
}
