package dev.balsa.cli.server;

import static dev.balsa.cli.server.EtcdFixture.initialCluster;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.balsa.cli.output.Failure;
import dev.balsa.server.Server;
import dev.balsa.server.ServerConfig;
import dev.balsa.testing.Await;
import dev.balsa.testing.Seeds;
import dev.balsa.testing.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a server without data tells a late volume from its first start. */
@SystemTest
@Execution(CONCURRENT)
class EmptyDirectoryTest {
  private static final String EXISTING = "--initial-cluster-state=existing";

  @TempDir Path directory;
  private List<EtcdFixture> members = List.of();

  @AfterEach
  void stop() {
    members.forEach(EtcdFixture::close);
  }

  @ParameterizedTest
  @ValueSource(strings = {"new", "existing"})
  void emptyMembersWaitForTheirVolumesBesideAMemberWithoutAQuorum(String state) throws Exception {
    String all = runAndStop(3);
    members.get(0).start(all);

    for (EtcdFixture late : members.subList(1, 3)) {
      assertExitsWithoutWriting(late, all, "--initial-cluster-state=" + state);
    }

    members.get(1).start(all).ready();
    assertThat(members.get(1).get("k")).isEqualTo("v");
  }

  @Test
  void soDoesAVoterThatWasAdded() throws Exception {
    members = EtcdFixture.of(directory, 2);
    EtcdFixture first = members.get(0);
    EtcdFixture added = members.get(1);
    first.start().ready();
    first.add(added.peerUrl(), false);
    added.start(initialCluster(first, added), EXISTING).ready();
    awaitHandshakes();
    stop();
    first.start();

    assertExitsWithoutWriting(added, initialCluster(first, added), EXISTING);
  }

  @Test
  void peersThatHaveStartedOverDoNotOutweighOneThatHasItsData() throws Exception {
    String all = runAndStop(5);
    for (EtcdFixture late : members.subList(1, 4)) {
      late.start(all, "--data-dir=" + directory.resolve("unmounted-" + late.name));
    }
    for (EtcdFixture late : members.subList(1, 4)) {
      late.ready();
    }
    members.get(0).start(all);

    assertExitsWithoutWriting(members.get(4), all);
  }

  static LongStream seeds() {
    return LongStream.range(Seeds.FIRST, Seeds.FIRST + 20);
  }

  /** The members search every 500 ms, so they also do so between handshakes and election. */
  @ParameterizedTest
  @MethodSource("seeds")
  void simultaneousFirstStartsWithRejoinFindNoEarlierRun(long seed) throws Exception {
    members = EtcdFixture.of(directory, 3);
    String all = initialCluster(members.toArray(EtcdFixture[]::new));
    String timeout = "--election-timeout=" + new Random(seed).nextInt(500, 2500);
    List<Server> servers = new CopyOnWriteArrayList<>();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Future<Boolean>> starts = new ArrayList<>();
      for (EtcdFixture member : members) {
        Flags flags = Flags.of(member.arguments(all, timeout, "--rejoin"), Map.of());
        starts.add(
            threads.submit(() -> {
              ServerConfig config = ServerFlags.config(flags);
              assertThat(config.cluster().part().joins()).isFalse();
              Server server = Server.start(config);
              servers.add(server);
              ServerProcess.searchForCluster(ExistingCluster.of(config), server.member());
              return server.awaitReady();
            }));
      }
      for (Future<Boolean> start : starts) {
        assertThat(Await.result(start)).isTrue();
      }
    } finally {
      threads.shutdownNow();
      threads.close();
      servers.forEach(Server::close);
    }
  }

  /** Leaves a cluster whose names are only in the logs, and returns its member list. */
  private String runAndStop(int size) throws Exception {
    members = EtcdFixture.of(directory, size);
    String all = initialCluster(members.toArray(EtcdFixture[]::new));
    for (EtcdFixture member : members) {
      member.start(all);
    }
    for (EtcdFixture member : members) {
      member.ready();
    }
    members.get(0).put("k", "v");
    awaitHandshakes();
    stop();
    return all;
  }

  private void awaitHandshakes() {
    for (EtcdFixture other : members.subList(1, members.size())) {
      long number = other.member().identity().memberId();
      Await.until("a handshake", () -> members.get(0).member().hasMet(number));
    }
  }

  private void assertExitsWithoutWriting(EtcdFixture member, String... flags) throws Exception {
    Path mountPoint = Files.createTempDirectory(directory, "mount");
    List<String> arguments = new ArrayList<>(member.arguments(flags));
    arguments.add("--data-dir=" + mountPoint.resolve("data"));

    Failure failure = catchThrowableOfType(Failure.class, () -> member.start(arguments));

    assertThat(failure).hasMessageContaining("already been bootstrapped");
    assertThat(failure.code().number()).isEqualTo(15);
    assertThat(mountPoint).isEmptyDirectory();
  }
}
