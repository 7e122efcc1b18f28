package dev.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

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
  void estimatesStoreFromLargestFileBeforeStart(@TempDir Path directory) throws IOException {
    Files.write(directory.resolve("segment"), new byte[10]);
    Files.write(directory.resolve("snapshot"), new byte[30]);
    assertThat(SoftHeapLimit.snapshotBytes(directory)).isEqualTo(30);
    assertThat(SoftHeapLimit.snapshotBytes(directory.resolve("absent"))).isZero();
  }
}
