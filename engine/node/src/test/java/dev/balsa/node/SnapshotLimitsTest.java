package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class SnapshotLimitsTest {
  private static final SnapshotLimits DEFAULT = SnapshotLimits.DEFAULT;

  @Test
  void defaultsMatchDocumentation() {
    assertThat(DEFAULT)
        .isEqualTo(
            new SnapshotLimits(
                64 << 20,
                5_000,
                16 << 20,
                32 << 20,
                new SnapshotLimits.Space(512 << 20, 1 << 20, 256 << 20, 1_000),
                new SnapshotLimits.Sending(256 << 10, 32, 500, 5_000, 64 << 20)));
  }

  @Test
  void limitedWindowKeepsFourChunksAndNeverGrows() {
    assertThat(DEFAULT.limitedTo(2 << 20).sending().chunksInFlight()).isEqualTo(8);
    assertThat(DEFAULT.limitedTo(0).sending().chunksInFlight()).isEqualTo(4);
    assertThat(DEFAULT.limitedTo(Long.MAX_VALUE)).isEqualTo(DEFAULT);
    SnapshotLimits twoChunks = new SnapshotLimits(1024, 0, 1024, 2, 1, 1);
    assertThat(twoChunks.limitedTo(0)).isEqualTo(twoChunks);
  }

  @Test
  void errorsIncludeNameValueAndRange() {
    assertThatThrownBy(() -> DEFAULT.withLog(1023, 0))
        .hasMessage("everyBytes is 1023; it must be from 1024 to 1099511627776");
    assertThatThrownBy(() -> DEFAULT.withLog(1024, -1))
        .hasMessage("keptBytes is -1; it must be from 0 to 1099511627776");
    assertThatThrownBy(() -> new SnapshotLimits(1024, 0, 1023, 1, 1, 1))
        .hasMessage("chunkBytes is 1023; it must be from 1024 to 16777216");
    assertThatThrownBy(() -> new SnapshotLimits(1024, 0, 1024, 65, 1, 1))
        .hasMessage("chunksInFlight is 65; it must be from 1 to 64");
    assertThatThrownBy(() -> new SnapshotLimits(1024, 0, 1024, 1, 0, 1))
        .hasMessage("resendMillis is 0; it must be from 1 to 60000");
    assertThatThrownBy(() -> new SnapshotLimits(1024, 0, 1024, 1, 10, 9))
        .hasMessage("stallMillis is 9; it must be from 10 to 600000");
    assertThatThrownBy(() -> DEFAULT.withSpace(new SnapshotLimits.Space(-1, 1024, 256 << 20, 1)))
        .hasMessage("freeBytesMin is -1; it must be from 0 to 1125899906842624");
    assertThatThrownBy(() -> DEFAULT.withSpace(new SnapshotLimits.Space(0, 1023, 256 << 20, 1)))
        .hasMessage("lowSpaceEveryBytes is 1023; it must be from 1024 to 1099511627776");
    assertThatThrownBy(() -> DEFAULT.withSpace(new SnapshotLimits.Space(0, 1024, 256 << 20, 0)))
        .hasMessage("freeCheckMillis is 0; it must be from 1 to 600000");
    assertThatThrownBy(() -> DEFAULT.withWriteBytesPerSecond(65_535))
        .hasMessage("writeBytesPerSecond is 65535; it must be from 65536 to 1099511627776");
  }

  @Test
  void minimumRateSendsSeveralChunksPerStallTimeout() {
    long least = 8L * (256 << 10) / 5;
    assertThat(DEFAULT.withSendBytesPerSecond(least).sending().sendBytesPerSecond())
        .isEqualTo(least);
    assertThatThrownBy(() -> DEFAULT.withSendBytesPerSecond(least - 1))
        .hasMessage("sendBytesPerSecond is 419429; it must be from 419430 to 1099511627776");
  }
}
