package dev.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.balsa.cli.Fixture;
import dev.balsa.cli.Run;
import dev.balsa.cli.output.Failure;
import dev.balsa.server.ExitCode;
import dev.balsa.server.Server;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Ports;
import dev.balsa.testing.Sources;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerExitCodesTest {
  @TempDir Path directory;

  private Run etcd(List<String> options, String... more) {
    List<String> line = new ArrayList<>(List.of("etcd"));
    line.addAll(options);
    line.addAll(List.of(more));
    return Run.of(line.toArray(String[]::new));
  }

  @Test
  @SystemTest
  void secondCopyExitsWith3AndReportsPid() throws IOException {
    try (Fixture fixture = Fixture.start(directory.resolve("data"))) {
      Run run = etcd(Fixture.options(fixture.directory, fixture.ports));
      assertThat(run.code()).as(run.err()).isEqualTo(3);
      assertThat(run.err())
          .contains(
              String.valueOf(ProcessHandle.current().pid()),
              "balsa faq the-member-is-already-running");
      assertThat(run.out()).isEmpty();
    }
  }

  @Test
  @SystemTest
  void busyAddressExitsWith4() throws IOException {
    List<Integer> free = Ports.reserve(1);
    try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      for (List<Integer> ports :
          List.of(
              List.of(busy.getLocalPort(), free.getFirst()),
              List.of(free.getFirst(), busy.getLocalPort()))) {
        Run run = etcd(Fixture.options(directory.resolve("data"), ports));
        assertThat(run.code()).as(run.err()).isEqualTo(4);
        assertThat(run.err())
            .contains("127.0.0.1:" + busy.getLocalPort(), "balsa faq a-port-is-in-use");
      }
    }
  }

  @Test
  @SystemTest
  void rateLimitedClientGetsRetryDelay() throws IOException {
    try (Fixture fixture = Fixture.start(directory.resolve("data"), "--client-bytes", "64KiB")) {
      assertThat(fixture.run("put", "k", "x".repeat(1_500_000)).code()).isZero();
      // The client would have to wait about 28 seconds, which is longer than its timeout.
      Run rejected = fixture.run("put", "--timeout=10", "k", "v");
      assertThat(rejected.code()).as(rejected.out()).isEqualTo(7);
      assertThat(rejected.err())
          .contains("client 127.0.0.1 is over its limit of 65536 bytes per second", "Try again");
      assertThat(fixture.run("status").code()).as("status requests are not rate-limited").isZero();
    }
  }

  @Test
  @SystemTest
  void movedDirectoryExitsWith15() throws Exception {
    Path data = directory.resolve("data");
    try (Server server = InProcessMember.start(Fixture.options(data, Ports.reserve(2)))) {
      Files.move(data, directory.resolve("elsewhere"));
      Failure failure = Failure.of(catchThrowable(server::await));
      assertThat(failure.code().number()).isEqualTo(15);
      assertThat(failure.text()).contains(data.toString());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--listen-peer-urls=http://192.0.2.1:7000",
        "--listen-peer-urls=http://127.0.0.1:0,http://192.0.2.1:7000",
        "--listen-client-urls=http://192.0.2.1:7000",
        "--listen-metrics-urls=http://192.0.2.1:7000"
      })
  @FaultsTest
  void addressThatIsNotUpYetExitsWith2AndSystemdTriesAgain(String flag) throws IOException {
    List<String> options = Fixture.options(directory.resolve("data"), Ports.reserve(2));
    Run run = etcd(options, flag);
    assertThat(run.code()).as(run.err()).isEqualTo(2);
    assertThat(run.err())
        .contains("192.0.2.1:7000", "not a local address", "balsa faq an-address-cannot-be-used");
    assertThat(codesThatPreventARestart()).doesNotContain(ExitCode.of(run.code()));
  }

  @Test
  void onlyUnusableDataPreventsARestart() throws IOException {
    assertThat(codesThatPreventARestart())
        .containsExactly(
            ExitCode.CORRUPT,
            ExitCode.WRONG_IDENTITY,
            ExitCode.RETIRED,
            ExitCode.DIVERGED,
            ExitCode.UNSUPPORTED_FORMAT);
  }

  private static List<ExitCode> codesThatPreventARestart() throws IOException {
    String key = "RestartPreventExitStatus=";
    return Files.readAllLines(Sources.root().resolve("packaging/debian/balsa-etcd.service"))
        .stream()
        .filter(line -> line.startsWith(key))
        .flatMap(line -> Stream.of(line.substring(key.length()).split(" ")))
        .map(code -> ExitCode.of(Integer.parseInt(code)))
        .toList();
  }
}
