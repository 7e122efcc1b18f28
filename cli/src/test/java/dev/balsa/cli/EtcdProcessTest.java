package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.faults.Launch;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts and stops a real process, as the test suites of etcd clients do. */
@SystemTest
class EtcdProcessTest {
  @Test
  void logsReadinessAndExitsOnSigterm(@TempDir Path directory) throws Exception {
    List<Integer> ports = Ports.reserve(3);
    List<String> command =
        Launch.java(Main.class)
            .with(
                "etcd",
                "--log-level",
                "error",
                "--listen-peer-urls",
                "http://127.0.0.1:" + ports.get(0));
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder
        .environment()
        .put(
            "ETCD_LISTEN_CLIENT_URLS",
            "http://127.0.0.1:" + ports.get(1) + ",http://127.0.0.1:" + ports.get(2));
    Path log = directory.resolve("stderr");
    Process process = builder.redirectError(log.toFile()).start();
    try {
      assertThat(awaitFirstLine(process, log))
          .endsWith("\"msg\":\"ready to serve client requests\"}");
      assertThat(Run.client("put", "--endpoints", "127.0.0.1:" + ports.get(2), "k", "v").code())
          .isZero();
      process.toHandle().destroy();
      assertThat(process.waitFor()).isEqualTo(143);
      assertThat(log).content().contains("received a signal; shutting down");
      assertThat(directory.resolve("default.etcd")).isNotEmptyDirectory();
    } finally {
      process.destroyForcibly();
    }
  }

  /** Returns the first JSON line of the log, or fails with a thread dump if none appears. */
  private static String awaitFirstLine(Process process, Path log) throws IOException {
    try {
      Await.until("the member logs a line", () -> Files.readString(log).contains("}\n"));
    } catch (AssertionError silent) {
      String jstack = Path.of(System.getProperty("java.home"), "bin", "jstack").toString();
      Process dump = new ProcessBuilder(jstack, Long.toString(process.pid())).start();
      String threads = new String(dump.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      throw new AssertionError(Files.readString(log) + threads, silent);
    }
    return Files.readString(log)
        .lines()
        .filter(line -> line.startsWith("{"))
        .findFirst()
        .orElseThrow();
  }
}
