package dev.balsa.node.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Configuration;
import dev.balsa.log.LogSettings;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.Transport;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the startup order of a node's parts, and cleanup after a failed start. */
@SystemTest
class StartTest {
  private static final NodeSettings SETTINGS =
      NodeSettings.of(77, new Configuration(List.of(76L, 77L)), 1).withLimits(RealTimers.LIMITS);

  @TempDir private Path directory;

  /**
   * The core may send in its first turn, and a transport need not accept messages before it starts.
   */
  @Test
  void startsTransportBeforeThreads() throws IOException {
    List<String> early = new ArrayList<>();
    Transport transport = transport(() -> early.addAll(threads()));
    try (RaftNode node = start(transport)) {
      assertThat(early).isEmpty();
      assertThat(threads()).hasSize(5);
      assertThat(node.status().phase()).isEqualTo(NodeStatus.Phase.RUNNING);
    }
    Await.until("the threads exit", () -> threads().isEmpty());
  }

  @Test
  void leavesNoThreadsIfTransportFailsToStart() {
    Transport transport =
        transport(() -> {
          throw new UncheckedIOException(new IOException("busy"));
        });
    assertThatThrownBy(() -> start(transport)).hasMessageContaining("busy");
    Await.until("the threads exit", () -> threads().isEmpty());
  }

  private RaftNode start(Transport transport) throws IOException {
    SegmentedLog log = SegmentedLog.open(FileDisk.at(directory), LogSettings.DEFAULT);
    return RaftNode.start(SETTINGS, log, transport, entry -> entry.payload());
  }

  private static List<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(Thread::isAlive)
        .map(Thread::getName)
        .filter(name -> name.startsWith("balsa-77-"))
        .toList();
  }

  private static Transport transport(Runnable onStart) {
    return new Transport() {
      @Override
      public void start(Receiver receiver) {
        onStart.run();
      }

      @Override
      public void send(long to, PeerMessage message) {}

      @Override
      public void close() {}
    };
  }
}
