package dev.balsa.log.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryConversionTest {
  private static final List<String> FILES = List.of("identity.a", "identity.b");

  @TempDir Path root;

  private static void write(Path directory, String text) throws IOException {
    Files.createDirectories(directory);
    for (String name : FILES) {
      Files.writeString(directory.resolve(name), text);
    }
  }

  /** Does what a server does at startup. The converter needs the whole source. */
  private static void start(Path directory, Runnable afterStep) throws IOException {
    DirectoryConversion conversion = new DirectoryConversion(directory, afterStep);
    if (!Files.exists(directory.resolve("source"))) {
      conversion.resume();
      return;
    }
    conversion.convert(
        "source",
        target -> {
          Files.createDirectory(target);
          for (String name : FILES) {
            Files.copy(directory.resolve("source").resolve(name), target.resolve(name));
            afterStep.run();
          }
        });
  }

  @Test
  void nextStartCompletesAConversionInterruptedAfterAnyStep() throws IOException {
    boolean wasInterrupted = true;
    for (int steps = 1; wasInterrupted; steps++) {
      Path directory = root.resolve("after-" + steps);
      write(directory, "previous");
      write(directory.resolve("source"), "restored");
      AtomicInteger left = new AtomicInteger(steps);
      try {
        start(
            directory,
            () -> {
              if (left.decrementAndGet() == 0) {
                throw new CancellationException();
              }
            });
        assertThat(steps).isGreaterThan(10);
        wasInterrupted = false;
      } catch (CancellationException crash) {
        start(directory, () -> {});
      }
      assertThat(directory.toFile().list())
          .containsExactlyInAnyOrder("identity.a", "identity.b", "lock", "lost-1");
      for (String name : FILES) {
        assertThat(directory.resolve(name)).hasContent("restored");
        assertThat(directory.resolve("lost-1").resolve(name)).hasContent("previous");
      }
    }
  }

  @Test
  void leavesTheDirectoryOfARunningMemberAlone() throws IOException {
    write(root.resolve("source"), "restored");
    try (DataDirectory running = DataDirectory.open(root, 1, 1, Bootstrap.JOINING)) {
      assertThatThrownBy(() -> start(running.path(), () -> {}))
          .isInstanceOf(DataDirectoryException.class);
    }
    assertThat(root.resolve("source")).isNotEmptyDirectory();
  }
}
