package dev.balsa.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.log.segments.BatchFrame;
import dev.balsa.log.segments.LogRecord;
import dev.balsa.log.segments.SegmentHeader;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class LogSettingsTest {
  @Test
  void rejectsValuesOutOfRange() {
    assertRejected(() -> new LogSettings(2048, 1, 512, 0, 0, 64 << 10), "segmentBytes is 2048");
    assertRejected(() -> new LogSettings(5000, 1, 512, 0, 0, 64 << 10), "multiple of 512");
    assertRejected(
        () -> new LogSettings((1 << 30) + 512, 1, 512, 0, 0, 64 << 10), "from 4096 to 1073741824");
    assertRejected(() -> new LogSettings(4096, 0, 512, 0, 0, 64 << 10), "recordBytesMax is 0");
    assertRejected(() -> new LogSettings(4096, 2961, 512, 0, 0, 64 << 10), "from 1 to 2960");
    assertRejected(() -> new LogSettings(4096, 1, 511, 0, 0, 64 << 10), "batchBytesMax is 511");
    assertRejected(() -> new LogSettings(4096, 1, 512, -1, 0, 64 << 10), "tailBytesMax is -1");
    assertRejected(
        () -> LogSettings.DEFAULT.withSnapshotChunkBytes(511), "snapshotChunkBytes is 511");
    assertThat(new LogSettings(4096, 2960, 512, 0, -1, 64 << 10).recordBytesMax()).isEqualTo(2960);
  }

  @Test
  void defaultRecordLimitFitsLargestDefaultCommand() {
    assertThat(LogSettings.DEFAULT.recordBytesMax())
        .isGreaterThanOrEqualTo(dev.balsa.core.Settings.DEFAULT.commandBytesMax());
  }

  private static void assertRejected(ThrowingCallable call, String reason) {
    assertThatThrownBy(call)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void largestRecordFillsSegmentExactly() {
    int overhead =
        SegmentHeader.BYTES + Sectors.CONTENT_BYTES + BatchFrame.HEAD_BYTES + LogRecord.HEAD_BYTES;
    assertThat(LogSettings.recordBytesLimit(4096) + overhead).isEqualTo(Sectors.contentBytes(4096));
  }
}
