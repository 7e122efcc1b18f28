package dev.balsa.server.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.Prerequisites;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** A real etcd of one member, on free ports. */
final class EtcdProcess implements AutoCloseable {

  final InetSocketAddress address =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve());
  private final Process process;

  /** Returns when etcd serves. */
  EtcdProcess(Path directory) throws IOException {
    String named = System.getProperty("balsa.etcd");
    String program = named != null ? named : Prerequisites.program("etcd").toString();
    String url = "http://127.0.0.1:" + address.getPort();
    Path log = directory.resolve("etcd.log");
    ProcessBuilder command =
        new ProcessBuilder(
            program,
            "--data-dir=" + directory.resolve("etcd"),
            "--listen-client-urls=" + url,
            "--advertise-client-urls=" + url,
            "--listen-peer-urls=http://127.0.0.1:0",
            "--bcrypt-cost=4",
            "--unsafe-no-fsync",
            "--heartbeat-interval=20",
            "--election-timeout=200");
    process = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      Await.until(
          "etcd serves clients",
          () -> {
            boolean alive = process.isAlive();
            String output = Files.readString(log);
            assertThat(alive).as("%s is running; its output:%n%s", program, output).isTrue();
            return output.contains("ready to serve client requests");
          });
    } catch (AssertionError e) {
      close();
      throw e;
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
