package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real process, started and stopped as the suites of etcd's clients do it. */
@SystemTest
class EtcdProcessTest {
  @Test
  void itSaysWhenItServesAndEndsOnSigterm(@TempDir Path folder) throws Exception {
    List<Integer> ports = Ports.reserve(3);
    List<String> command = new ArrayList<>(SpawnedMember.java(folder));
    command.addAll(
        List.of(
            "etcd",
            "--log-level",
            "error",
            "--listen-peer-urls",
            "http://127.0.0.1:" + ports.get(0)));
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder
        .environment()
        .put(
            "ETCD_LISTEN_CLIENT_URLS",
            "http://127.0.0.1:" + ports.get(1) + ",http://127.0.0.1:" + ports.get(2));
    Process process = builder.start();
    try (BufferedReader log = process.errorReader(StandardCharsets.UTF_8)) {
      assertThat(log.lines().filter(line -> line.startsWith("{")).findFirst().orElseThrow())
          .endsWith("\"msg\":\"ready to serve client requests\"}");
      assertThat(Run.client("set", "--endpoints", "127.0.0.1:" + ports.get(2), "k", "v").code())
          .isZero();
      process.toHandle().destroy();
      assertThat(process.waitFor()).isEqualTo(143);
      assertThat(log.lines()).anyMatch(line -> line.contains("this member stops"));
      assertThat(folder.resolve("default.etcd")).isNotEmptyDirectory();
    } finally {
      process.destroyForcibly();
    }
  }
}
