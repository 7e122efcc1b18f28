package dev.balsa.server.comparison;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.server.RunningMember;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** A real etcd of one member, on free ports. */
final class EtcdProcess implements AutoCloseable {
  private static final String PROGRAM = System.getProperty("balsa.etcd", "etcd");

  final InetSocketAddress address =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), RunningMember.freePort());
  private final Process process;

  /** Returns when etcd serves; skips the test if there is no etcd and none was named. */
  EtcdProcess(Path directory) throws IOException, InterruptedException {
    String url = "http://127.0.0.1:" + address.getPort();
    Path log = directory.resolve("etcd.log");
    ProcessBuilder command =
        new ProcessBuilder(
            PROGRAM,
            "--data-dir=" + directory.resolve("etcd"),
            "--listen-client-urls=" + url,
            "--advertise-client-urls=" + url,
            "--listen-peer-urls=http://127.0.0.1:0",
            "--bcrypt-cost=4",
            "--unsafe-no-fsync",
            "--heartbeat-interval=20",
            "--election-timeout=200");
    try {
      process = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    } catch (IOException missing) {
      assumeTrue(System.getProperty("balsa.etcd") != null, "etcd is not installed");
      throw missing;
    }
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (!Files.readString(log).contains("ready to serve client requests")) {
      if (process.waitFor(20, TimeUnit.MILLISECONDS) || System.nanoTime() > deadline) {
        close();
        throw new IOException(PROGRAM + " did not start:\n" + Files.readString(log));
      }
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
