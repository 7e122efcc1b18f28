package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceDiscoveryTest {
  @Test
  void findsAddressAndObservesExpiry(@TempDir Path temp) throws Exception {
    String url = freeUrl();
    Process member =
        new ProcessBuilder(
                "../../balsa",
                "etcd",
                "--data-dir=" + temp.resolve("data"),
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + freeUrl())
            .redirectErrorStream(true)
            .start();
    try {
      var log = member.inputReader().lines().peek(System.out::println);
      assertTrue(log.anyMatch(line -> line.contains("ready to serve client requests")));
      var printed = new ByteArrayOutputStream();
      ServiceDiscovery.run(new PrintStream(printed), url);
      assertEquals(
          List.of("billing is at billing-1:8080", "DELETE services/billing"),
          printed.toString().lines().toList());
    } finally {
      member.destroyForcibly().waitFor();
    }
  }

  @Test
  void documentationMatchesSource() throws IOException {
    String page = Files.readString(Path.of("../../docs/server/clients.md"));
    String shown = page.split("```java\n")[1].split("```")[0];
    String source = Files.readString(Path.of("src/main/java/example/ServiceDiscovery.java"));
    assertTrue(source.replaceAll("(?m)^ {4}", "").contains(shown));
  }

  private static String freeUrl() throws IOException {
    try (ServerSocket socket = new ServerSocket(0)) {
      return "http://127.0.0.1:" + socket.getLocalPort();
    }
  }
}
