package dev.balsa.cli.launcher;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.faults.ChildProcess;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.LocalMember;
import dev.balsa.faults.MemberCommand;
import dev.balsa.testing.Await;
import dev.balsa.testing.Prerequisites;
import dev.balsa.testing.Sources;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real {@code ./balsa} with little memory, few descriptors, no locale and so on. */
@SystemTest
class HostileEnvironmentTest {
  private static final Path LAUNCHER = Sources.root().resolve("balsa");
  private static final int KIB = 1024;

  /** Fills both pipes, whose capacity on Linux is 64 KiB. */
  private static final String FILL_PIPES = "head -c 65536 /dev/zero; head -c 65536 /dev/zero >&2";

  @TempDir Path root;
  private Path directory;

  /** Builds the jar and the caches first, because a build needs a normal environment. */
  @BeforeAll
  static void build(@TempDir Path scratch) throws Exception {
    assertThat(output(new ProcessBuilder(LAUNCHER.toString(), "--version"))).contains("balsa ");
    LocalCluster.start(1, etcd("true"), scratch).close();
  }

  @BeforeEach
  void useAnUnusualPath() throws IOException {
    directory = Files.createDirectories(root.resolve("balsa ü").resolve("däta directory"));
  }

  @Test
  void idleConnectionsLeaveEnoughDescriptorsForTheLog() throws Exception {
    List<Socket> idle = new ArrayList<>();
    try (LocalCluster cluster = LocalCluster.start(1, etcd("ulimit -n 64"), directory)) {
      LocalMember member = cluster.member(1);
      for (int i = 0; i < 200; i++) {
        idle.add(new Socket(InetAddress.getLoopbackAddress(), member.clientPort()));
        idle.add(new Socket(InetAddress.getLoopbackAddress(), member.peerPort()));
      }

      // These writes fill more than two log segments, and each needs a new connection.
      for (int i = 0; i < 40; i++) {
        PutRequest put = put("key" + i % 4, "v".repeat(KIB * KIB));
        cluster.await(
            "write " + i + " succeeds",
            () -> {
              try (EtcdClient client = new EtcdClient(member.clientAddress())) {
                return client.call(Rpc.PUT, put).hasHeader();
              }
            });
      }

      cluster.awaitLeader();
      assertThat(member.output()).content().contains("by the open file limit", "ulimit -n");
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  @Test
  void membersWhoseOutputIsNeverReadElectALeaderWriteAndTerminate() throws Exception {
    MemberCommand unread =
        (process, member, members) ->
            etcd(FILL_PIPES)
                .configure(
                    process.redirectOutput(Redirect.PIPE).redirectError(Redirect.PIPE),
                    member,
                    members);
    try (LocalCluster cluster = LocalCluster.start(3, unread, directory);
        LocalCluster foreign = LocalCluster.create(4, etcd("true"), directory.resolve("foreign"))) {
      // A member of another cluster and a malformed handshake give them something to log.
      List<LocalMember> confused = new ArrayList<>(cluster.members());
      confused.add(foreign.member(4));
      foreign.spawn(foreign.member(4), confused, "--initial-cluster-token=foreign");
      Await.until(
          "the foreign member is rejected",
          () -> Files.readString(foreign.member(4).output()).matches("(?s).*(refus|reject).*"));
      for (LocalMember member : cluster.members()) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.peerPort())) {
          socket.getOutputStream().write("This is not a handshake.\n\n\n\n".getBytes(US_ASCII));
        }
      }

      for (long id : cluster.ids()) {
        cluster.await(
            "member " + id + " accepts a write",
            () -> cluster.client(id).call(Rpc.PUT, put("key", "value")).hasHeader());
      }
      for (long id : cluster.ids()) {
        ChildProcess process = cluster.process(id);
        process.terminate();
        assertThat(process.awaitExit()).isEqualTo(128 + 15);
      }
    }
  }

  @Test
  void textAndPathsOutsideAsciiSurviveWithoutALocale() throws Exception {
    MemberCommand bare =
        (process, member, members) -> {
          etcd("true").configure(process, member, members);
          process.environment().keySet().retainAll(Set.of("BALSA_JAVA_HOME"));
        };
    try (LocalCluster cluster = LocalCluster.start(1, bare, directory)) {
      String endpoints = "--endpoints=" + cluster.member(1).endpoint();
      String timeout = "--timeout=" + Await.LONG_TIMEOUT.toSeconds();

      assertThat(balsa(Map.of("LC_ALL", "C"), "put", endpoints, timeout, "name", "café 名前"))
          .isEqualTo("OK");
      assertThat(cluster.client(1).call(Rpc.RANGE, get("name").build()).getKvs(0).getValue())
          .isEqualTo(bytes("café 名前"));
      restart(cluster);
      assertThat(balsa(Map.of(), "get", endpoints, timeout, "name")).isEqualTo("café 名前");
    }
    assertThat(root.toFile().list()).containsExactly("balsa ü");
    assertThat(directory.resolve("m1")).isNotEmptyDirectory();
  }

  @Test
  void readOnlyCopyStartsWithCdpath() throws Exception {
    List<String> command = new ArrayList<>();
    if ("root".equals(System.getProperty("user.name"))) {
      // Permissions do not apply to root.
      command.add(Prerequisites.program("setpriv").toString());
      command.addAll(List.of("--reuid=65534", "--regid=65534", "--clear-groups"));
    }
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path copy = directory.resolve("a copy");
    copyReadOnly(Sources.root(), copy);
    command.addAll(List.of(copy.resolve("balsa").toString(), "--version"));
    ProcessBuilder process = new ProcessBuilder(command).directory(directory.toFile());
    process.environment().put("CDPATH", ".:" + directory);

    assertThat(output(process)).matches("balsa \\S+");
  }

  /** Copies what the launcher reads, with new modification times as {@code cp -r} does. */
  private static void copyReadOnly(Path source, Path target) throws IOException {
    String path = Sources.root().relativize(source).toString();
    if (path.matches("\\.git|.*/(test|target)|target/(?!launcher).*")) {
      return;
    }
    Files.copy(source, target);
    if (Files.isDirectory(source)) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(source)) {
        for (Path entry : entries) {
          copyReadOnly(entry, target.resolve(entry.getFileName()));
        }
      }
    }
    String mode = Files.isExecutable(source) ? "r-xr-xr-x" : "r--r--r--";
    Files.setPosixFilePermissions(target, PosixFilePermissions.fromString(mode));
  }

  /** Returns a command that runs {@code ./balsa etcd} after some shell commands. */
  private static MemberCommand etcd(String prologue) {
    return MemberCommand.etcd(
        List.of("sh", "-c", prologue + "; exec \"$0\" \"$@\"", LAUNCHER.toString(), "etcd"));
  }

  private static void restart(LocalCluster cluster) throws IOException, InterruptedException {
    ChildProcess process = cluster.process(1);
    process.terminate();
    process.awaitExit();
    cluster.start(1);
    cluster.awaitLeader();
  }

  private String balsa(Map<String, String> environment, String... arguments)
      throws IOException, InterruptedException {
    ProcessBuilder process = new ProcessBuilder(LAUNCHER.toString()).directory(directory.toFile());
    process.command().addAll(List.of(arguments));
    process.environment().keySet().retainAll(Set.of("BALSA_JAVA_HOME"));
    process.environment().putAll(environment);
    return output(process);
  }

  /** Runs a command that must succeed. */
  private static String output(ProcessBuilder builder) throws IOException, InterruptedException {
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  private static PutRequest put(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
  }

  private static RangeRequest.Builder get(String key) {
    return RangeRequest.newBuilder().setKey(bytes(key));
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
