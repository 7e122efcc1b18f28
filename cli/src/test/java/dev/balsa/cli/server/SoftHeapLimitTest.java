package dev.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SoftHeapLimitTest {
  private final SoftHeapLimit limit = new SoftHeapLimit();

  /** Returns the samples, in MiB, that start a collection. */
  private List<Long> collections(LongStream mebibytes) {
    return mebibytes.filter(used -> limit.isCollectionDue(used << 20)).boxed().toList();
  }

  @Test
  void growingStoreIsCollectedAtGrowingIntervals() {
    assertThat(collections(LongStream.rangeClosed(0, 1000)))
        .containsExactly(65L, 162L, 308L, 527L, 855L);
  }

  @Test
  void garbageDoesNotRaiseTheLimit() {
    assertThat(collections(LongStream.of(1000, 1564, 1565, 1300, 1000, 1564, 1565)))
        .containsExactly(1000L, 1565L, 1565L);
  }

  @Test
  void limitFallsWhenTheStoreShrinks() {
    assertThat(collections(LongStream.of(1000, 20, 94, 95))).containsExactly(1000L, 95L);
  }
}
