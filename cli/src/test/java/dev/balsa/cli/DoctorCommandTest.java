package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DoctorCommandTest {
  private static final int BASE_PORT = reserveBasePort();

  @TempDir Path directory;

  /** Reserves ports until two of them are as far apart as a node's peer and client ports. */
  private static int reserveBasePort() {
    Set<Integer> reserved = new HashSet<>();
    while (true) {
      int port = Ports.reserve();
      if (reserved.contains(port - Layout.CLIENT_PORT_OFFSET)) {
        return port - Layout.CLIENT_PORT_OFFSET;
      }
      reserved.add(port);
    }
  }

  private Run doctor(Path where, int basePort, String... more) {
    String[] line = {
      "doctor", "--size", "1", "--dir", where.toString(), "--base-port", String.valueOf(basePort)
    };
    String[] all = java.util.Arrays.copyOf(line, line.length + more.length);
    System.arraycopy(more, 0, all, line.length, more.length);
    return Run.of(all);
  }

  @Test
  void reportsReady() throws IOException {
    Run run = doctor(directory, BASE_PORT);
    assertThat(run.code()).as(run.out()).isZero();
    assertThat(run.out())
        .contains(
            "java       found " + Runtime.version(),
            "required: 25 or newer",
            "chosen",
            directory.toString(),
            "fsync",
            "are free",
            "tmux",
            "chromium")
        .endsWith("Ready: nodes can run here.\n");
    assertThat(run.err()).isEmpty();
    try (var left = Files.list(directory)) {
      assertThat(left).isEmpty();
    }
  }

  @Test
  void busyPortIsNotReady() throws IOException {
    int base = BASE_PORT;
    try (ServerSocket busy = new ServerSocket(base, 1, InetAddress.getLoopbackAddress())) {
      Run run = doctor(directory, base);
      assertThat(run.code()).isEqualTo(2);
      assertThat(run.out()).contains("Port " + busy.getLocalPort(), "Not ready: see ports.");
      assertThat(run.err()).contains("balsa faq doctor-reports-a-problem");
    }
  }

  @Test
  void fileInPlaceOfDirectoryIsNotReady() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "x");
    Run run = doctor(file, BASE_PORT);
    assertThat(run.code()).isEqualTo(2);
    assertThat(run.out())
        .contains("cannot write to the directory")
        .contains("Not ready: see disk.");
  }

  @Test
  void jsonHasTheVerdict() throws IOException {
    Run run = doctor(directory, BASE_PORT, "--json");
    assertThat(run.out())
        .startsWith(
            "{\"ready\":true,\"verdict\":\"Ready: nodes can run"
                + " here.\",\"checks\":[{\"name\":\"java\",");
  }
}
