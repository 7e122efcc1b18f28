package dev.balsa.lab.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.faults.Signals;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessRegistryTest {
  @TempDir private Path directory;

  private Path file(long node) throws IOException {
    Path hidden = Files.createDirectories(directory.resolve(Layout.HIDDEN));
    return hidden.resolve("node" + node + ".process");
  }

  private ProcessRecord started(Process process, long node) {
    long millis = process.info().startInstant().orElseThrow().toEpochMilli();
    return new ProcessRecord(process.pid(), millis, node);
  }

  private static Process sleeper() throws IOException {
    return new ProcessBuilder("sleep", "600").start();
  }

  @Test
  @SystemTest
  void listsAndStopsRunningProcess() throws Exception {
    Process process = sleeper();
    try {
      ProcessRecord record = started(process, 2);
      Files.writeString(file(2), record.line());
      ProcessRegistry registry = new ProcessRegistry(directory);
      assertThat(registry.alive()).containsExactly(record);
      assertThat(registry.stopAll()).containsExactly(record);
      assertThat(process.isAlive()).isFalse();
      assertThat(registry.alive()).isEmpty();
      assertThat(file(2)).doesNotExist();
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  @SystemTest
  void ignoresProcessWithReusedPid() throws Exception {
    Process process = sleeper();
    try {
      ProcessRecord real = started(process, 1);
      ProcessRecord older =
          new ProcessRecord(real.pid(), real.startedMillis() - 60_000, real.node());
      Files.writeString(file(1), older.line());
      ProcessRegistry registry = new ProcessRegistry(directory);
      assertThat(registry.alive()).isEmpty();
      assertThat(registry.stopAll()).isEmpty();
      assertThat(process.isAlive()).isTrue();
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  @SystemTest
  void stopsPausedProcess() throws Exception {
    Process process = sleeper();
    try {
      Signals.pause(process.pid());
      Files.writeString(file(1), started(process, 1).line());
      assertThat(new ProcessRegistry(directory).stopAll()).hasSize(1);
      assertThat(process.isAlive()).isFalse();
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void nodeRegistersAndUnregisters() throws Exception {
    ProcessRegistry registry = new ProcessRegistry(directory);
    registry.register(3);
    assertThat(registry.alive()).containsExactly(ProcessRecord.current(3));
    registry.unregister(3);
    assertThat(registry.alive()).isEmpty();
    assertThat(file(3)).doesNotExist();
  }

  @Test
  void doesNotUnregisterAnotherProcess() throws Exception {
    Files.writeString(file(3), new ProcessRecord(1, 0, 3).line());
    new ProcessRegistry(directory).unregister(3);
    assertThat(file(3)).exists();
  }

  @Test
  void ignoresCorruptRecordsAndMissingDirectory() throws Exception {
    assertThat(new ProcessRegistry(directory.resolve("none")).alive()).isEmpty();
    Files.writeString(file(1), "{\"pid\": ");
    assertThat(new ProcessRegistry(directory).alive()).isEmpty();
  }

  /** A dangling link is listed but cannot be read, like the file of a node that has just exited. */
  @Test
  void skipsFileDeletedDuringScan() throws IOException {
    Files.createSymbolicLink(file(1), directory.resolve("deleted"));
    assertThat(new ProcessRegistry(directory).stopAll()).isEmpty();
  }
}
