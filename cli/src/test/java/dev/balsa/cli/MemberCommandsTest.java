package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.balsa.cli.output.Failure;
import dev.balsa.cli.server.InProcessMember;
import dev.balsa.core.HardState;
import dev.balsa.faults.Launch;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.server.ExitCode;
import dev.balsa.server.Server;
import dev.balsa.server.rpc.EtcdIds;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Changes membership and leadership through the command line. */
@SystemTest
@Execution(ExecutionMode.CONCURRENT)
class MemberCommandsTest {
  private static final int SIZE = 4;
  private static final String EXISTING = "--initial-cluster-state=existing";

  @TempDir Path directory;

  /** In-process members with client ports. */
  private final class Group implements AutoCloseable {
    private final List<Integer> ports = Ports.reserve(2 * SIZE);
    private final Map<Long, Server> running = new TreeMap<>();

    Group() {
      for (long id = 1; id < SIZE; id++) {
        start(id, SIZE - 1);
      }
    }

    Server start(long id, int size, String... more) {
      List<String> options =
          InProcessMember.flags(
              (int) id,
              ports.subList(0, size),
              ports.get(SIZE + (int) id - 1),
              directory(id),
              more);
      Server process = InProcessMember.start(options);
      running.put(id, process);
      return process;
    }

    /** Runs {@code member add}, and starts the member while the command waits for it. */
    Run add(long id, Runnable start) throws Exception {
      try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
        Future<Run> added = thread.submit(() -> run("member add " + id + " " + peer(id)));
        Await.until(
            "the change has begun",
            () -> added.isDone() || run("member list").out().contains("catching-up"));
        start.run();
        return Await.result(added);
      }
    }

    Path directory(long id) {
      return directory.resolve("member-" + ports.get((int) id - 1));
    }

    String peer(long id) {
      return "127.0.0.1:" + ports.get((int) id - 1);
    }

    String client(long id) {
      return "127.0.0.1:" + ports.get(SIZE + (int) id - 1);
    }

    /** Runs a space-separated command against all running members. */
    Run run(String command, String... more) {
      List<String> line = new ArrayList<>(List.of(command.split(" ", -1)));
      line.add("--endpoints");
      line.add(running.keySet().stream().map(this::client).collect(Collectors.joining(",")));
      line.addAll(List.of(more));
      return Run.client(line.toArray(String[]::new));
    }

    @Override
    public void close() {
      running.values().forEach(Server::close);
    }
  }

  // Each cluster waits 5 to 10 seconds for its first election, so the cases share clusters.

  @Test
  void membersAreAddedAndRemoved() throws Exception {
    try (Group group = new Group()) {
      assertThat(group.run("put", "k", "v").code()).isZero();
      invalidChangesAreRejectedWithAReason(group);
      aFollowerForwardsChanges(group);
      aMemberJoinsLeadsAndLeaves(group);
      aChangeContinuesAfterItsCommandExits(group);
    }
  }

  /** Both cases mostly wait, so they run at the same time. */
  @Test
  void membersRejoinAfterDataLoss() throws Exception {
    try (Group first = new Group();
        Group second = new Group();
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      assertThat(first.run("put", "k", "v").code()).isZero();
      assertThat(second.run("put", "k", "v").code()).isZero();
      Future<?> returned =
          thread.submit(() -> {
            aRemovedNumberReturnsWithANewDirectory(first);
            return null;
          });
      aMemberThatLostItsDataRejoins(second);
      Await.result(returned);
    }
  }

  private void aMemberJoinsLeadsAndLeaves(Group group) throws Exception {
    Run added = group.add(4, () -> group.start(4, SIZE, EXISTING));
    Server fourth = group.running.get(4L);
    assertThat(added.code()).as(added.err()).isZero();
    assertThat(added.out()).containsPattern("4 +voter +" + group.peer(4));
    // Member 2 is the leader. A follower learns later that the change is committed.
    Run listed = Run.client("member", "list", "--json", "--endpoints", group.client(2));
    JsonNode members = JsonMapper.shared().readTree(listed.out());
    assertThat(members.get("members")).hasSize(4);
    assertThat(members.get("changing").booleanValue()).isFalse();
    assertThat(Run.client("get", "k", "--endpoints", group.client(4)).out()).isEqualTo("v\n");

    assertThat(group.run("snapshot").out()).contains("is being written");

    Run explained = group.run("explain");
    assertThat(explained.code()).as(explained.err()).isZero();
    assertThat(explained.out())
        .contains("This member is the leader of term", "Member 4, client address");

    Run transferred = group.run("transfer", "4");
    assertThat(transferred.code()).as(transferred.err()).isZero();
    assertThat(transferred.out()).isEqualTo("Member 4 is now the leader.\n");

    Run removed = group.run("member remove 4");
    assertThat(removed.code()).as(removed.err()).isZero();
    Failure end = failure(fourth);
    assertThat(end.code()).isEqualTo(ExitCode.REMOVED);
    assertThat(end.text()).contains("member 4 was removed from the cluster");
    group.running.remove(4L);
    assertThat(group.run("put", "k", "w").code()).isZero();
  }

  private void aRemovedNumberReturnsWithANewDirectory(Group group) throws Exception {
    Server third = group.running.get(3L);
    assertThat(third.awaitReady()).isTrue();
    group.run("transfer", "1"); // rejected if member 1 is already the leader
    String formerId =
        new EtcdIds(third.member().identity().clusterId(), third.member().aliases()).text(3);
    assertThat(group.run("member list").out()).contains(formerId);
    Run removed = group.run("member remove 3");
    assertThat(removed.code()).as(removed.err()).isZero();
    assertThat(failure(third).code()).isEqualTo(ExitCode.REMOVED);
    group.running.remove(3L);
    Files.move(group.directory(3).resolve("member"), directory.resolve("former"));

    Run added =
        group.add(
            3,
            () -> {
              assertThat(group.run("member list").out()).contains("3~").doesNotContain(formerId);
              group.start(3, SIZE - 1, EXISTING, "--rejoin");
            });
    assertThat(added.code()).as(added.err()).isZero();
    assertThat(Run.client("get", "k", "--endpoints", group.client(3)).out()).isEqualTo("v\n");
  }

  private void aMemberThatLostItsDataRejoins(Group group) throws Exception {
    assertThat(Run.client("get", "k", "--endpoints", group.client(3)).out()).isEqualTo("v\n");
    assertThat(group.running.get(3L).awaitReady()).isTrue();
    group.running.remove(3L).close();
    for (String slot : List.of("identity.a", "identity.b")) {
      Files.delete(group.directory(3).resolve("member").resolve(slot));
    }
    Throwable rejected = catchThrowable(() -> group.start(3, SIZE - 1));
    assertThat(Failure.of(rejected).code()).isEqualTo(ExitCode.CORRUPT);

    RaftNode third = group.start(3, SIZE - 1, "--rejoin").member().raftNode();
    assertThat(group.run("explain").out()).containsPattern("rejoining as \\p{XDigit}+\\.");
    // This wait is long, and polling the node is much cheaper than running a command.
    Await.until("member 3 is admitted", () -> third.status().leader() != HardState.NONE);
    Await.until(
        "member 3 votes again",
        () ->
            group
                .run("member list")
                .out()
                .matches("(?s).*3~[0-9a-f]{6} +voter +[0-9.:]+ +[0-9a-f]+ +\\S+\n"));
    Run back = group.run("member list");
    assertThat(back.out()).containsPattern("3~[0-9a-f]{6} +voter +" + group.peer(3));
    assertThat(back.out().lines()).hasSize(4);
    assertThat(Run.client("get", "k", "--endpoints", group.client(3)).out()).isEqualTo("v\n");
    group.run("transfer", "1"); // rejected if member 1 is already the leader
    String listedId = back.out().replaceAll("(?s).*(3~[0-9a-f]{6}).*", "$1");
    Run removed = group.run("member remove " + listedId);
    assertThat(removed.code()).as(removed.err()).isZero();
    assertThat(group.run("member list").out()).doesNotContain("3~");
  }

  private void aFollowerForwardsChanges(Group group) throws Exception {
    group.run("transfer", "1");
    Run transferred = Run.client("transfer", "2", "--endpoints", group.client(3));
    assertThat(transferred.code()).as(transferred.err()).isZero();
    Run twice = Run.client("member", "add", "2", group.peer(2), "--endpoints", group.client(1));
    assertThat(twice.code()).isEqualTo(1);
    assertThat(twice.err()).contains("member 2 is already a voter");
  }

  private void aChangeContinuesAfterItsCommandExits(Group group) throws Exception {
    Run late = group.run("member add 6 " + group.peer(4), "--timeout", "5");
    assertThat(late.code()).isEqualTo(8);
    assertThat(late.err()).contains("it will continue. Run 'balsa member list'");
    assertThat(group.run("explain").out())
        .containsPattern("Member \\p{XDigit}+ has not responded to this leader");

    List<String> line = new ArrayList<>(Launch.java(Main.class).prefix());
    line.addAll(List.of("member", "add", "5", "127.0.0.1:1", "--endpoints"));
    line.add(group.client(1) + "," + group.client(2) + "," + group.client(3));
    line.add("--timeout=" + Await.LONG_TIMEOUT.toSeconds());
    Path output = directory.resolve("interrupted");
    Process process =
        new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      Await.until(
          "the change has begun",
          () -> !process.isAlive() || group.run("member list").out().contains("127.0.0.1:1 "));
      process.destroy();
      Await.result(process.onExit());
      assertThat(output).content().contains("it will continue; check with 'balsa member list'");
    } finally {
      process.destroyForcibly();
    }
  }

  private void invalidChangesAreRejectedWithAReason(Group group) throws Exception {
    Run twice = group.run("member add 2 " + group.peer(2));
    assertThat(twice.code()).isEqualTo(1);
    assertThat(twice.err())
        .contains("member 2 is already a voter", "--rejoin", "No changes were made");
    assertThat(group.run("member add 4 nonsense").code()).isEqualTo(1);
    assertThat(group.run("member promote 2").err()).contains("member 2 is not a learner");
    assertThat(group.run("member remove 9").err()).contains("member 9 is not in the cluster");
    assertThat(group.run("transfer", "9").err())
        .contains("member 9 is not one of the other voters");
    assertThat(group.run("member remove x").code()).isEqualTo(2);
  }

  /** Waits until a member stops, and returns what its command would report. */
  private static Failure failure(Server server) {
    try (server) {
      return Failure.of(catchThrowable(server::await));
    }
  }
}
