package dev.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.log.snapshots.SnapshotHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SoftHeapLimitTest {
  @Test
  void growsWithStoreUpToHeapSize() {
    assertThat(SoftHeapLimit.bytesFor(1000, 16L << 30)).isEqualTo(384L << 20);
    assertThat(SoftHeapLimit.bytesFor(2L << 30, 16L << 30)).isEqualTo(3456L << 20);
    assertThat(SoftHeapLimit.bytesFor(0, 64 << 20)).isEqualTo(64 << 20);
  }

  @Test
  void estimatesStoreFromSnapshotBeforeStart(@TempDir Path directory) throws IOException {
    Files.write(directory.resolve("core"), new byte[90]);
    Files.write(directory.resolve(SnapshotHeader.fileName(7, 1)), new byte[30]);
    assertThat(SoftHeapLimit.snapshotBytes(directory)).isEqualTo(30);
    assertThat(SoftHeapLimit.snapshotBytes(directory.resolve("absent"))).isZero();
  }
}
