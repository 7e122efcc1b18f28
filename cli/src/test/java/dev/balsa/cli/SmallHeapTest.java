package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.server.client.ClientSettings;
import dev.balsa.server.client.GatewayClient;
import dev.balsa.server.client.GatewayException;
import dev.balsa.server.process.ExitCode;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member with a small heap, as a process of its own. */
@SystemTest
class SmallHeapTest {
  /** Under ZGC with a small heap, an array of this length occupies 2 MiB. */
  private static final int VALUE_BYTES = 270_000;

  @TempDir Path folder;
  private final List<Process> started = new ArrayList<>();
  private final int peerPort;
  private final int clientPort;

  SmallHeapTest() {
    List<Integer> ports = Ports.reserve(2);
    peerPort = ports.getFirst();
    clientPort = ports.getLast();
  }

  @AfterEach
  void end() throws InterruptedException {
    for (Process process : started) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void aMemberThatIsFilledToItsQuotaGoesOnAndStartsAgain() throws Exception {
    Process first = start(64, "Serial", 15);
    int stored;
    try (GatewayClient client = client()) {
      stored = fill(client);
      assertThat(stored).isBetween(50, 16 << 20);
      assertThat(client.get(key(0))).isPresent();
      refusesAnAnswerThatIsLargerThanTheHeap(client);

      client.deleteRange(DeleteRangeRequest.of(key(0)));
      client.put(PutRequest.of(key(0), value(0)));
      // Every value is replaced, so snapshots hold on to old ones meanwhile.
      for (int i = 0; i < stored; i++) {
        client.put(PutRequest.of(key(i), value(i)));
      }
    }
    assertThat(first.isAlive()).isTrue();
    first.destroyForcibly().waitFor();

    Process second = start(64, "Serial", 15);
    try (GatewayClient client = client()) {
      for (int i = 0; i < stored; i++) {
        assertThat(client.get(key(i)).orElseThrow().value()).isEqualTo(value(i));
      }
      assertThat(client.get(Bytes.utf8("never"))).isEmpty();
    }
    assertThat(second.isAlive()).isTrue();
  }

  @Test
  void largeValuesFitUnderZgcAndASmallerHeapIsRejected() throws Exception {
    Process first = start(96, "Z", 24);
    try (GatewayClient client = client()) {
      assertThat((long) fill(client) * VALUE_BYTES).isGreaterThan(23 << 20);
    }
    first.destroyForcibly().waitFor();

    Process tooSmall = launch(64, "Serial");
    assertThat(new String(tooSmall.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .contains("cannot run: the cluster's store has at least", "-Xmx");
    assertThat(tooSmall.waitFor()).isEqualTo(ExitCode.USAGE.number());
  }

  /** Writes until the store is full; answers how many keys there are. */
  private static int fill(GatewayClient client) {
    int stored = 0;
    while (true) {
      PutRequest put = PutRequest.of(key(stored), value(stored));
      try {
        client.put(put);
      } catch (GatewayException full) {
        assertThat(full).hasMessageContaining("mvcc: database space exceeded");
        return stored;
      }
      stored++;
    }
  }

  /** 128 times the whole store, in a transaction that also writes. */
  private static void refusesAnAnswerThatIsLargerThanTheHeap(GatewayClient client) {
    List<RequestOp> ops = new ArrayList<>();
    ops.add(DeleteRangeRequest.of(Bytes.utf8("never")));
    for (int i = 0; i < 127; i++) {
      ops.add(RangeRequest.prefix(Bytes.utf8("key/")));
    }
    TxnRequest txn = new TxnRequest(List.of(), ops, List.of());
    assertThatExceptionOfType(GatewayException.Refused.class)
        .isThrownBy(() -> client.txn(txn))
        .withMessageContaining("the answer would be too large");
  }

  private static Bytes key(int i) {
    return Bytes.utf8("key/" + i);
  }

  private static Bytes value(int i) {
    byte[] value = new byte[VALUE_BYTES];
    value[0] = (byte) i;
    value[VALUE_BYTES - 1] = (byte) (i >> 8);
    return Bytes.wrap(value);
  }

  private GatewayClient client() {
    int timeoutMillis = (int) Await.TIMEOUT.toMillis();
    return new GatewayClient(
        List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort)),
        new ClientSettings(timeoutMillis, timeoutMillis, 256 << 20, true));
  }

  private Process launch(int heapMib, String collector) throws IOException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + heapMib + "m",
                "-XX:ActiveProcessorCount=2",
                "-XX:+Use" + collector + "GC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty(
                    "surefire.test.class.path", System.getProperty("java.class.path")),
                Main.class.getName(),
                "node",
                "--id=1",
                "--members=1=127.0.0.1:" + peerPort,
                "--client=127.0.0.1:" + clientPort,
                "--data-dir=" + folder.resolve("data"),
                "--snapshot-every=4MiB")
            .redirectErrorStream(true)
            .start();
    started.add(process);
    return process;
  }

  /** Starts the member and waits until it says that it runs. */
  private Process start(int heapMib, String collector, int quotaMib) throws IOException {
    Process process = launch(heapMib, collector);
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    List<String> said = new ArrayList<>();
    String line = output.readLine();
    while (line != null && !line.startsWith("Java may use")) {
      said.add(line);
      line = output.readLine();
    }
    assertThat(line).as("%s", said).contains("the store " + quotaMib + " MiB of them");
    return process;
  }
}
