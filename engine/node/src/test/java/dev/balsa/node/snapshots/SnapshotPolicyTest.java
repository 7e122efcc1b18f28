package dev.balsa.node.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.SnapshotLimits;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SnapshotPolicyTest {
  private static final long SECOND = 1_000_000_000;

  private static final SnapshotLimits LIMITS =
      SnapshotLimits.DEFAULT
          .withLog(1 << 20, 4096)
          .withSpace(new SnapshotLimits.Space(1000, 2048, 256 << 20, 1_000));

  private long free = Long.MAX_VALUE;
  private int looks;
  private long snapshotBytes;
  private SnapshotPolicy policy = new SnapshotPolicy(LIMITS, this::look, () -> snapshotBytes, 0);

  private long look() throws IOException {
    looks++;
    if (free < 0) {
      throw new IOException("the volume is gone");
    }
    return free;
  }

  @Test
  void largeStateIsWrittenLessOftenAndFaster() {
    snapshotBytes = 12L << 30;
    policy.applied((3L << 30) - 1, 0);
    assertThat(policy.isDue()).isFalse();
    policy.applied(1, 0);
    assertThat(policy.isDue()).isTrue();
    assertThat(snapshotBytes / LIMITS.writeBytesPerSecondAfter(snapshotBytes)).isEqualTo(120);
    assertThat(LIMITS.writeBytesPerSecondAfter(1L << 30)).isEqualTo(LIMITS.writeBytesPerSecond());
  }

  @Test
  void isDueAfterEveryBytes() {
    policy.applied((1 << 20) - 1, 0);
    assertThat(policy.isDue()).isFalse();
    policy.applied(1, 0);
    assertThat(policy.isDue()).isTrue();
    assertThat(policy.keptBytes()).isEqualTo(4096);
    policy.begin();
    assertThat(policy.isDue()).isFalse();
  }

  @Test
  void lowSpaceSnapshotsSoonerAndKeepsNoLog() {
    policy.applied(2048, 0);
    free = 999;
    assertThat(policy.checkLowSpace(false, 0)).isTrue();
    assertThat(policy.isDue()).isTrue();
    assertThat(policy.keptBytes()).isZero();
    policy.begin();
    policy.applied(2047, 0);
    assertThat(policy.isDue()).isFalse();
  }

  @Test
  void revertsWhenSpaceIsFreed() {
    free = 999;
    assertThat(policy.checkLowSpace(false, 0)).isTrue();
    free = 1000;
    assertThat(policy.checkLowSpace(false, SECOND)).isFalse();
    policy.applied(2048, 0);
    assertThat(policy.isDue()).isFalse();
    assertThat(policy.keptBytes()).isEqualTo(4096);
  }

  @Test
  void lowSpaceNeverDelaysSnapshot() {
    policy =
        new SnapshotPolicy(
            LIMITS.withSpace(new SnapshotLimits.Space(1000, 1 << 30, 256 << 20, 1_000)),
            this::look,
            () -> snapshotBytes,
            0);
    free = 0;
    assertThat(policy.checkLowSpace(false, 0)).isTrue();
    policy.applied(1 << 20, 0);
    assertThat(policy.isDue()).isTrue();
  }

  @Test
  void checksOncePerInterval() {
    assertThat(policy.checkLowSpace(false, 0)).isFalse();
    free = 0;
    assertThat(policy.checkLowSpace(false, SECOND - 1)).isFalse();
    assertThat(policy.deadlineNanos()).isEqualTo(SECOND);
    assertThat(looks).isEqualTo(1);
    assertThat(policy.checkLowSpace(false, SECOND)).isTrue();
    assertThat(looks).isEqualTo(2);
  }

  @Test
  void zeroThresholdDisablesChecks() {
    policy =
        new SnapshotPolicy(
            LIMITS.withSpace(new SnapshotLimits.Space(0, 1024, 256 << 20, 1)),
            this::look,
            () -> snapshotBytes,
            0);
    free = 0;
    assertThat(policy.checkLowSpace(false, Long.MAX_VALUE - 1)).isFalse();
    assertThat(policy.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
    assertThat(looks).isZero();
  }

  /** The log rejects writes until a snapshot frees it, so the byte count would never be reached. */
  @Test
  void fullLogIsSnapshottedEvenIfChecksAreDisabled() {
    policy =
        new SnapshotPolicy(
            LIMITS.withSpace(new SnapshotLimits.Space(0, 1024, 256 << 20, 1)),
            this::look,
            () -> snapshotBytes,
            0);
    policy.applied(1, 0);
    assertThat(policy.checkLowSpace(true, 0)).isTrue();
    assertThat(policy.isDue()).isTrue();
    assertThat(policy.keptBytes()).isZero();
    policy.begin();

    assertThat(policy.checkLowSpace(false, SECOND)).isFalse();
    assertThat(policy.keptBytes()).isEqualTo(4096);
    assertThat(policy.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void failedCheckIsNotLowSpace() {
    free = -1;
    assertThat(policy.checkLowSpace(false, 0)).isFalse();
    assertThat(looks).isEqualTo(1);
  }

  @Test
  void isDueAfterFiveSecondsOfApplyingOrTenTimesTheLastSnapshot() {
    for (long snapshotMillis : new long[] {0, 499, 3_000, 10}) {
      policy.written(snapshotMillis * 1_000_000);
      policy.applied(1, (snapshotMillis == 3_000 ? 30 : 5) * SECOND - 1);
      assertThat(policy.isDue()).isFalse();
      policy.applied(1, 1);
      assertThat(policy.isDue()).isTrue();
      policy.begin();
    }
  }
}
