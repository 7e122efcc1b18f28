package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.exception.RejectedException;
import dev.balsa.internal.backup.Backups;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator needs from an embedded member between its start and its stop. */
class MemberLifecycleTest {
  private final String address = Clusters.addresses(1).getFirst();

  @TempDir Path root;

  @Test
  void anEmptyPathIsNotADataDirectory() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Balsa.builder().directory(Path.of("")))
        .withMessageContaining("directory");
  }

  @Test
  @SystemTest
  void logsItsStartAndStop() {
    List<String> lines = new CopyOnWriteArrayList<>();
    Handler handler =
        new Handler() {
          @Override
          public void publish(LogRecord line) {
            if (line.getMessage().contains("cluster logged")) {
              lines.add(line.getMessage());
            }
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    Logger logger = Logger.getLogger("dev.balsa");
    logger.addHandler(handler);
    try {
      for (int run = 1; run <= 2; run++) {
        try (BalsaMember member = builder("data").clusterName("logged").start()) {
          member.counter("runs").add(1);
        }
        int expected = 2 * run;
        Await.until("the stop is logged", () -> lines.size() >= expected);
      }
    } finally {
      logger.removeHandler(handler);
    }

    assertThat(lines).hasSize(4);
    assertThat(lines.get(0)).contains("started", address, root.toString(), "which is empty");
    assertThat(lines.get(1)).isEqualTo("member 1 of cluster logged has stopped");
    assertThat(lines.get(2)).contains("started").doesNotContain("which is empty");
  }

  @Test
  @SystemTest
  void aBackupHasTheWritesThatPrecedeIt() throws IOException {
    Path backup = root.resolve("backup");
    BalsaMember member = builder("data").start();
    try (member) {
      member.counter("orders").add(1);
      member.backUp(backup);
      member.counter("orders").add(1);
      assertThatIllegalArgumentException().isThrownBy(() -> member.backUp(backup));
    }
    assertThatThrownBy(() -> member.backUp(root.resolve("late")))
        .isInstanceOf(RejectedException.class);

    Backups.restore(backup, Clusters.at(List.of(address)).directory(root.resolve("new")), 1);
    try (BalsaMember restored = builder("new").start()) {
      assertThat(restored.counter("orders").get()).isEqualTo(1);
    }
  }

  private MemberBuilder builder(String directory) {
    return Clusters.builder().members(address).directory(root.resolve(directory));
  }
}
