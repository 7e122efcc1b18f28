package dev.balsa.contract;

import static dev.balsa.contract.Deployment.assertRejected;
import static dev.balsa.exception.RejectedException.Reason.TOO_LARGE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.codec.Codec;
import dev.balsa.faults.Launch;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.MapChange;
import dev.balsa.server.ClientPort;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads 300 values of 1 MB through a member and a client that share a heap of 256 MiB. */
@SystemTest
class LargerThanHeapTest {
  private static final int VALUES = 300;
  private static final int VALUE_BYTES = 1_000_000;
  private static final int SMALL_KEYS = 251_000;

  @Test
  void everyReadSucceedsOrIsRejected(@TempDir Path directory) throws Exception {
    Path output = directory.resolve("output");
    List<String> command =
        Launch.java(Application.class, "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError")
            .with(directory.resolve("data").toString(), "127.0.0.1:" + Ports.reserve(1).getFirst());
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor()).as("%s", Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  /** The child process. Its arguments are the directory and the address of the member. */
  static final class Application {
    private Application() {}

    public static void main(String[] args) {
      var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      var builder = Balsa.builder().directory(Path.of(args[0])).members(args[1]);
      try (BalsaMember member = builder.requestTimeout(Await.LONG_TIMEOUT).start();
          ClientPort port = ClientPort.open(member, anyPort);
          Balsa client = ContractSuite.client(List.of(port.address())).connect()) {
        for (int i = 0; i < VALUES; i++) {
          map(member).put("key" + i, new byte[VALUE_BYTES]);
        }
        read(member);
        read(client);
        readManySmallKeys(member, client);
        BlockingQueue<MapChange<String, byte[]>> changes = new LinkedBlockingQueue<>();
        map(member).listen(changes::add);
        map(client).listen(changes::add);
        map(client).clear();
        Await.until("both listeners are notified", () -> changes.size() >= 2);
        assertThat(changes).hasOnlyElementsOfType(MapChange.Gap.class);
        changes.clear();
        map(client).put("next", new byte[1]);
        Await.until("both listeners continue", () -> changes.size() == 2);
      }
    }

    private static DistributedMap<String, byte[]> map(Balsa balsa) {
      return balsa.map("large", Codec.utf8(), Codec.bytes());
    }

    /** These keys are a few MB in transit, but much more on the client's heap. */
    private static void readManySmallKeys(Balsa member, Balsa client) {
      Map<String, Integer> batch = new HashMap<>();
      for (int i = 0; i < SMALL_KEYS; i++) {
        batch.put("k" + i, 0);
        if (batch.size() == 125) {
          member.map("many", Integer.class).putAll(batch);
          batch.clear();
        }
      }
      DistributedMap<String, Integer> many = client.map("many", Integer.class);
      assertRejected(TOO_LARGE, many::keys);
      assertThat(many.size()).isEqualTo(SMALL_KEYS);
    }

    private static void read(Balsa balsa) {
      DistributedMap<String, byte[]> map = map(balsa);
      assertThat(map.keys()).hasSize(VALUES);
      assertThat(map.asMap().values().stream().mapToInt(value -> value.length).sum())
          .isEqualTo(VALUES * VALUE_BYTES);
      assertThat(map.page(VALUES).hasNext()).isTrue();
      assertThat(map.local("key7").value()).hasSize(VALUE_BYTES);
      assertRejected(TOO_LARGE, map::all);
      assertRejected(TOO_LARGE, map::local);
      long size = balsa.transaction(tx -> map.within(tx).size());
      assertThat(size).isEqualTo(VALUES);
      assertRejected(
          TOO_LARGE,
          () -> balsa.transaction(tx -> map.within(tx).asMap().containsValue(new byte[0])));
    }
  }
}
