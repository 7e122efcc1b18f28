package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.server.client.ClientSettings;
import dev.balsa.server.client.GatewayClient;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.RateLimitingProxy;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three server processes, of which the third is behind a link of 40 Mbit/s. */
@SystemTest
class SlowLinkTest {
  private static final long LINK_BYTES_PER_SECOND = 40_000_000 / 8;
  private static final int VALUES = 100;
  private static final int VALUE_BYTES = 200_000;
  private static final long MISSED_BYTES = (long) VALUES * VALUE_BYTES;
  private static final long MAX_SENT_BYTES = MISSED_BYTES * 13 / 10;

  @TempDir Path directory;
  private final List<Integer> peerPorts = Ports.reserve(3);
  private final List<Integer> clientPorts = Ports.reserve(3);
  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void killMembers() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void aFollowerCatchesUpWithoutBeingSentItsEntriesTwice() throws Exception {
    try (var link = new RateLimitingProxy(peerPorts.get(2), LINK_BYTES_PER_SECOND)) {
      List<String> java = new ArrayList<>(SpawnedMember.java(directory));
      java.replaceAll(option -> option.startsWith("-Xmx") ? "-Xmx384m" : option);
      List<Integer> advertised = List.of(peerPorts.get(0), peerPorts.get(1), link.port());
      start(java, advertised, 0);
      start(java, advertised, 1);
      Await.until("two members serve", () -> isReady(0) && isReady(1));
      write();

      start(java, advertised, 2);
      // A member is ready after its first linearizable read, which needs all committed entries.
      Await.until("it has caught up", () -> isReady(2) || link.forwardedBytes() > MAX_SENT_BYTES);
      System.out.println("sent " + link.forwardedBytes() + " bytes for " + MISSED_BYTES);
      assertThat(link.forwardedBytes()).isBetween(MISSED_BYTES, MAX_SENT_BYTES);
    }
  }

  private void write() {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPorts.get(0));
    var settings = new ClientSettings(60_000, (int) Await.TIMEOUT.toMillis(), 1 << 20, true);
    try (var client = new GatewayClient(List.of(address), settings)) {
      Random random = new Random(1);
      for (int i = 0; i < VALUES; i++) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        client.put(PutRequest.of(Bytes.utf8("key " + i), Bytes.wrap(value)));
      }
    }
  }

  private void start(List<String> java, List<Integer> advertised, int member) throws IOException {
    List<String> command = new ArrayList<>(java);
    command.addAll(
        List.of(
            "etcd",
            "--name=m" + member,
            "--election-timeout=3000",
            "--listen-client-urls=" + url(clientPorts.get(member)),
            "--advertise-client-urls=" + url(clientPorts.get(member)),
            "--listen-peer-urls=" + url(peerPorts.get(member)),
            "--initial-advertise-peer-urls=" + url(advertised.get(member)),
            "--initial-cluster=m0=%s,m1=%s,m2=%s"
                .formatted(advertised.stream().map(SlowLinkTest::url).toArray())));
    processes.add(
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log(member).toFile())
            .start());
  }

  private boolean isReady(int member) throws IOException {
    String log = Files.readString(log(member));
    assertThat(processes.get(member).isAlive()).as(log).isTrue();
    return log.contains("ready to serve client requests");
  }

  private Path log(int member) {
    return directory.resolve("m" + member + ".log");
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }
}
