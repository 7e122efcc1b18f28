package dev.balsa.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.balsa.cli.client.EndpointOptions;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.server.Server;
import dev.balsa.server.ServerConfig;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.testing.Await;
import dev.balsa.testing.Prerequisites;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs in a network namespace, because it needs the default ports. */
@SystemTest
class NoFlagsTest {
  @Test
  void clientCommandsUseTheDefaultServerUnlessALabRuns(@TempDir Path directory) throws Exception {
    Process probe = new ProcessBuilder(isolated(List.of("true"))).start();
    Prerequisites.require(probe.waitFor() == 0, "iproute2 and permission to run 'unshare -rn'");
    ProcessBuilder builder =
        new ProcessBuilder(isolated(java(Session.class))).directory(directory.toFile());
    builder.environment().keySet().removeIf(name -> name.matches("(BALSA|ETCD)_.*"));
    Process session = builder.redirectErrorStream(true).start();
    try {
      assertThat(new String(session.getInputStream().readAllBytes(), UTF_8))
          .containsPattern("paused on port 9000: 7 .*Resume the paused nodes")
          .contains("put: 0 OK\n", "get: 0 hello\n")
          .containsPattern("running Balsa \\S+, whose highest cluster level is 1")
          .containsPattern("the cluster is at level 1, and its ID is (?!0{16})[0-9a-f]{16}")
          .containsPattern("status: 0 .*\n127.0.0.1:2379 +\\S+ +leader ")
          .containsPattern("explain: 0 .*127.0.0.1:2379\n +This member is the leader")
          .contains("beside another cluster: 0 hello\n", "port 9001: 0 OK\n", "lab: 0 lab\n")
          .contains("short timeout: 9000\n");
    } finally {
      session.descendants().forEach(ProcessHandle::destroyForcibly);
      session.destroyForcibly();
    }
  }

  private static List<String> isolated(List<String> command) {
    List<String> line = new ArrayList<>();
    line.add(Prerequisites.program("unshare").toString());
    line.addAll(List.of("-rn", "sh", "-c", "PATH=$PATH:/sbin ip link set lo up && \"$@\"", "-"));
    line.addAll(command);
    return line;
  }

  private static List<String> java(Class<?> main, String... arguments) {
    List<String> line = new ArrayList<>();
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m"));
    line.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    line.addAll(List.of(arguments));
    return line;
  }

  /** Starts the server, and prints the exit code and output of each command. */
  static final class Session {
    private Session() {}

    static void main() throws IOException, InterruptedException {
      Path log = Path.of("server.log");
      Process server =
          new ProcessBuilder(java(Main.class, "etcd", "--enable-grpc-gateway=false"))
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      try {
        try (ServerSocket paused = new ServerSocket(9000, 50, InetAddress.getLoopbackAddress())) {
          print("paused on port " + paused.getLocalPort(), "put greeting lab --timeout=1");
        }
        Await.until(
            "the server is ready",
            () -> !server.isAlive() || Files.readString(log).contains("ready to serve"));
        HttpServer other = HttpServer.create(new InetSocketAddress("127.0.0.1", 9000), 0);
        other.start();
        for (String command : List.of("put greeting hello", "get greeting", "status", "explain")) {
          print(command.split(" ", -1)[0], command);
        }
        other.stop(0);
        useLabPorts();
      } finally {
        server.destroyForcibly().waitFor();
        System.out.print(Files.readString(log));
      }
    }

    private static void useLabPorts() throws IOException, InterruptedException {
      try (Server other = start(MemberConfig.at("127.0.0.1:7000"), "other", 9000)) {
        other.awaitReady();
        print("beside another cluster", "get greeting");
      }
      Layout lab = new Layout(Path.of("elsewhere"), 1, 8000);
      try (Server node = start(lab.cluster(), "elsewhere", 9000);
          ServerSocket paused = new ServerSocket(9001, 50, InetAddress.getLoopbackAddress())) {
        node.awaitReady();
        print("beside a lab and port " + paused.getLocalPort(), "put greeting lab");
        print("lab", "get greeting --endpoints=127.0.0.1:9000");
        var hurried = CommandLine.populateCommand(new EndpointOptions(), "--timeout=0.001");
        System.out.println("short timeout: " + hurried.addresses().getFirst().getPort());
      }
    }

    private static Server start(MemberConfig cluster, String directory, int port) {
      MemberConfig member = cluster.directory(Path.of(directory));
      var address = new InetSocketAddress("127.0.0.1", port);
      return Server.start(ServerConfig.of(member, 1, address, ServerSettings.DEFAULT));
    }

    private static void print(String label, String command) {
      Run run = Run.client(command.split(" ", -1));
      System.out.print(label + ": " + run.code() + " " + run.out() + run.err());
    }
  }
}
