package dev.balsa.cli.offline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.MemberBuilder;
import dev.balsa.cli.Run;
import dev.balsa.cli.server.InProcessMember;
import dev.balsa.server.ClientPort;
import dev.balsa.server.ExitCode;
import dev.balsa.server.Server;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Recovers a cluster after two of three members are permanently lost. */
class RecoverCommandTest {
  @TempDir Path directory;

  private Run recover(Path data, @Nullable String address, String... more) {
    List<String> line =
        new ArrayList<>(List.of("recover", "--id", "2", "--data-dir", data.toString()));
    if (address != null) {
      line.addAll(List.of("--address", address));
    }
    line.addAll(Arrays.asList(more));
    return Run.of(line.toArray(String[]::new));
  }

  /** An embedded member with a client port. */
  private record Running(BalsaMember member, ClientPort port) implements AutoCloseable {
    @Override
    public void close() {
      port.close();
      member.close();
    }
  }

  private Running start(int id, String members, List<Integer> ports, Path data) {
    return start(id, members, ports, data, Balsa.builder());
  }

  private Running start(
      int id, String members, List<Integer> ports, Path data, MemberBuilder builder) {
    BalsaMember member =
        builder
            .members(members.split(",", -1))
            .id(id)
            .directory(data)
            .electionTimeout(Duration.ofMillis(InProcessMember.ELECTION_MILLIS))
            .requestTimeout(Await.LONG_TIMEOUT)
            .start();
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(id + 3));
    return new Running(member, ClientPort.open(member, address));
  }

  @Test
  @SystemTest
  void survivorStartsNewClusterWithAllItsData() throws Exception {
    List<Integer> ports = Ports.reserve(8);
    List<String> members = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      members.add(id + "=127.0.0.1:" + ports.get(id - 1));
    }
    String all = String.join(",", members);
    Path data = directory.resolve("2");
    String address = "127.0.0.1:" + ports.get(1);
    String client = "127.0.0.1:" + ports.get(5);
    try (Running _ = start(1, all, ports, directory.resolve("1"));
        Running _ = start(2, all, ports, data)) {
      assertThat(Run.client("put", "k", "kept", "--endpoints", client).code()).isZero();
      assertThat(recover(data, address).code()).isEqualTo(ExitCode.SECOND_COPY.number());
    }

    Run shown = recover(data, address, "--json");
    assertThat(shown.code()).as(shown.err()).isZero();
    JsonNode holding = JsonMapper.shared().readTree(shown.out());
    assertThat(holding.get("lastIndex").asLong()).isPositive();
    assertThat(holding.get("voters")).hasSize(3);
    assertThat(recover(data, address).out())
        .contains(
            "last known voters        1, 2, 3", "once 2 of 3 voters have stored it", "last entry");
    assertThat(recover(data, address, "--as", "balsa").code()).isEqualTo(2);
    assertThat(recover(data, address, "--as", "balsa-2").err()).contains("again with --yes");

    Run done = recover(data, address, "--as", "balsa-2", "--yes");
    assertThat(done.code()).as(done.err()).isZero();
    assertThat(recover(data, address).code()).isEqualTo(ExitCode.WRONG_IDENTITY.number());
    String alone = "2=" + address;
    try (Running _ = start(2, alone, ports, data, Balsa.builder().clusterName("balsa-2"))) {
      assertThat(Run.client("get", "k", "--endpoints", client).out()).isEqualTo("kept\n");
      String newcomer = "127.0.0.1:" + ports.get(3);
      try (Running _ =
          start(
              4,
              alone + ",4=" + newcomer,
              ports,
              directory.resolve("4"),
              Balsa.builder().clusterName("balsa-2").join())) {
        Run added = Run.client("member", "add", "4", newcomer, "--endpoints", client);
        assertThat(added.code()).as(added.err()).isZero();
        assertThat(Run.client("get", "k", "--endpoints", "127.0.0.1:" + ports.get(7)).out())
            .isEqualTo("kept\n");
      }
    }
  }

  @Test
  @SystemTest
  void copyOfStoppedMemberContainsAcknowledgedWrites() throws Exception {
    List<Integer> ports = Ports.reserve(8);
    String all =
        IntStream.rangeClosed(1, 3)
            .mapToObj(id -> id + "=127.0.0.1:" + ports.get(id - 1))
            .collect(Collectors.joining(","));
    Path data = directory.resolve("2");
    Path copy = Files.createDirectory(directory.resolve("copy"));
    String first = "127.0.0.1:" + ports.get(4);
    String client = "127.0.0.1:" + ports.get(5);
    try (Running _ = start(1, all, ports, directory.resolve("1"));
        Running _ = start(3, all, ports, directory.resolve("3"))) {
      try (Running _ = start(2, all, ports, data)) {
        assertThat(Run.client("put", "k", "before", "--endpoints", first).code()).isZero();
        assertThat(Run.client("get", "k", "--endpoints", client).out()).isEqualTo("before\n");
      }
      try (Stream<Path> files = Files.list(data)) {
        for (Path file : files.toList()) {
          Files.copy(file, copy.resolve(file.getFileName()));
        }
      }
      assertThat(Run.client("put", "k", "after", "--endpoints", first).code()).isZero();
      try (Running _ = start(2, all, ports, data)) {
        assertThat(Run.client("get", "k", "--endpoints", client).out()).isEqualTo("after\n");
      }
    }

    Run done = recover(copy, null, "--as", "balsa-2", "--yes");
    assertThat(done.code()).as(done.err()).isZero();
    String alone = "2=127.0.0.1:" + ports.get(1);
    try (Running _ = start(2, alone, ports, copy, Balsa.builder().clusterName("balsa-2"))) {
      assertThat(Run.client("get", "k", "--endpoints", client).out()).isEqualTo("before\n");
    }
  }

  @Test
  @SystemTest
  void serverIsRecoveredWithItsInspectedIdentityAndKeepsItsFlags() throws Exception {
    List<Integer> peers = Ports.reserve(3);
    int port = Ports.reserve();
    String client = "--endpoints=127.0.0.1:" + port;
    Path data = directory.resolve("2");
    List<String> flags = InProcessMember.flags(2, peers, port, data);
    try (Server _ =
            InProcessMember.start(
                InProcessMember.flags(1, peers, Ports.reserve(), directory.resolve("1")));
        Server _ = InProcessMember.start(flags)) {
      assertThat(Run.client("put", "k", "kept", client).code()).isZero();
    }

    Run inspected = Run.of("recover", "--data-dir=" + data);
    assertThat(inspected.code()).as(inspected.err()).isZero();
    assertThat(inspected.out()).startsWith("Member 2 of cluster 0x").contains("last term");
    Run unidentified = Run.of("recover", "--data-dir=" + data, "--as", "other", "--yes");
    assertThat(unidentified.code()).isEqualTo(ExitCode.USAGE.number());
    assertThat(unidentified.err()).contains("require --id");
    assertThat(Run.of("recover", "--data-dir=" + data)).isEqualTo(inspected);

    String cluster = inspected.out().split("[ ,]", -1)[4];
    Run done = recover(data, null, "--cluster", cluster, "--as", "other", "--yes");
    assertThat(done.code()).as(done.err()).isZero();
    try (Server survivor = InProcessMember.start(flags)) {
      assertThat(survivor.awaitReady()).isTrue();
      assertThat(Run.client("get", "k", client).out()).isEqualTo("kept\n");
    }
  }

  @Test
  void emptyDirectoryIsRejectedAndStaysEmpty() throws Exception {
    Path empty = Files.createDirectory(directory.resolve("empty"));
    for (Path path : List.of(empty, directory.resolve("none"))) {
      Run run = recover(path, "127.0.0.1:1", "--as", "balsa-2", "--yes");
      assertThat(run.code()).as(run.err()).isEqualTo(2);
      assertThat(run.err()).contains("contains no member data", "mounted");
      assertThat(Run.of("recover", "--data-dir", path.toString())).isEqualTo(run);
    }
    assertThat(empty).isEmptyDirectory();
    assertThat(directory.resolve("none")).doesNotExist();
  }

  /**
   * Member 1 is lost. Recovering both survivors creates two clusters, which client commands detect.
   */
  @Test
  @SystemTest
  void twoSurvivorsBecomeTwoClustersThatClientsDetect() throws Exception {
    List<Integer> ports = Ports.reserve(8);
    String all =
        IntStream.rangeClosed(1, 3)
            .mapToObj(id -> id + "=127.0.0.1:" + ports.get(id - 1))
            .collect(Collectors.joining(","));
    Path second = directory.resolve("2");
    Path third = directory.resolve("3");
    String clients = "127.0.0.1:" + ports.get(5) + ",127.0.0.1:" + ports.get(6);
    try (Running _ = start(2, all, ports, second);
        Running _ = start(3, all, ports, third)) {
      assertThat(Run.client("put", "k", "kept", "--endpoints", clients).code()).isZero();
      assertThat(Run.client("status", "--endpoints", clients).code()).isZero();
    }
    try (Running _ = start(3, all, ports, third)) {
      Run alive = recover(second, null, "--as", "two-2", "--yes");
      assertThat(alive.code()).as(alive.out()).isEqualTo(1);
      assertThat(alive.err()).contains("still has a majority", "127.0.0.1:" + ports.get(2));
    }
    assertThat(recover(second, "no-such-host.invalid:1", "--as", "two-2", "--yes").code())
        .isEqualTo(2);

    assertThat(recover(second, null, "--as", "two-2", "--yes").code()).isZero();
    Run other =
        Run.of("recover", "--id", "3", "--data-dir", third.toString(), "--as", "two-2", "--yes");
    assertThat(other.code()).as(other.err()).isZero();
    try (Running _ =
            start(
                2,
                "2=127.0.0.1:" + ports.get(1),
                ports,
                second,
                Balsa.builder().clusterName("two-2"));
        Running _ =
            start(
                3,
                "3=127.0.0.1:" + ports.get(2),
                ports,
                third,
                Balsa.builder().clusterName("two-2"))) {
      for (String client : List.of("127.0.0.1:" + ports.get(5), "127.0.0.1:" + ports.get(6))) {
        assertThat(Run.client("put", "k", "again", "--endpoints", client).code()).isZero();
      }
      for (String command : List.of("status", "explain")) {
        Run told = Run.client(command, "--endpoints", clients);
        assertThat(told.code()).as(told.out()).isEqualTo(1);
        assertThat(told.err()).contains("The endpoints belong to different clusters");
      }
    }
  }
}
