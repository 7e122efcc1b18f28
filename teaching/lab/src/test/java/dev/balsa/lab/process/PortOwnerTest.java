package dev.balsa.lab.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class PortOwnerTest {
  @Test
  void detectsBusyPortAndItsOwnerOnLinux() throws IOException {
    int port = Ports.reserve();
    try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {

      assertThat(PortOwner.isFree(port)).isFalse();
      assertThat(PortOwner.inUseMessage(port)).contains("Port " + port + " is in use");
      if (Files.exists(Path.of("/proc/net/tcp"))) {
        assertThat(PortOwner.of(port)).hasValue(ProcessHandle.current().pid());
      }
    }
    assertThat(PortOwner.isFree(port)).isTrue();
  }
}
