package dev.balsa.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SoftHeapLimitTest {
  @Test
  void itGrowsWithTheStoreButNotAboveTheHeapWhichTheJvmWouldRefuse() {
    assertThat(SoftHeapLimit.bytesFor(1000, 16L << 30)).isEqualTo(384L << 20);
    assertThat(SoftHeapLimit.bytesFor(2L << 30, 16L << 30)).isEqualTo(3456L << 20);
    assertThat(SoftHeapLimit.bytesFor(0, 64 << 20)).isEqualTo(64 << 20);
  }
}
