package dev.balsa.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SectorsTest {
  private static final int COUNT = 3;

  private final Sectors sectors = new Sectors(7, 5);

  @Test
  void stampingRoundTrips() {
    byte[] content = new byte[COUNT * Sectors.CONTENT_BYTES];
    new Random(1).nextBytes(content);
    ByteBuffer buffer = ByteBuffer.allocateDirect(COUNT * Sectors.SECTOR_BYTES).put(content);
    int offset = 10 * Sectors.CONTENT_BYTES;
    assertThat(sectors.stamp(buffer, offset, content.length).remaining())
        .isEqualTo(COUNT * Sectors.SECTOR_BYTES);
    for (int at = 0; at < content.length; at++) {
      assertThat(buffer.get(Sectors.position(at))).isEqualTo(content[at]);
    }
    long[] stamps = Sectors.stripStamps(buffer);
    assertThat(buffer).isEqualTo(ByteBuffer.wrap(content));
    for (int i = 0; i < COUNT; i++) {
      assertThat(sectors.isWritten(stamps[i], 10 + i)).isTrue();
      assertThat(sectors.isUnwritten(stamps[i], 10 + i)).isFalse();
    }
  }

  @Test
  void onlyLowerSegmentStampForSameSectorIsUnwritten() {
    for (long id = 0; id < 8; id++) {
      long stamp = stamp(7, id, 3);
      assertThat(sectors.isUnwritten(stamp, 3)).isEqualTo(id < 5);
      assertThat(sectors.isWritten(stamp, 3)).isEqualTo(id == 5);
      assertThat(sectors.isUnwritten(stamp, 4)).isFalse();
      assertThat(new Sectors(8, 5).isUnwritten(stamp, 3)).isFalse();
      for (int bit = 0; bit < Long.SIZE; bit++) {
        assertThat(sectors.isUnwritten(stamp ^ (1L << bit), 3)).isFalse();
      }
    }
    for (int sector = 0; sector < 100_000; sector++) {
      assertThat(sectors.isUnwritten(0, sector)).isFalse();
      assertThat(sectors.isUnwritten(-1, sector)).isFalse();
    }
  }

  @Test
  void offsetsAndPositionsAgree() {
    for (int offset = 0; offset < 5000; offset++) {
      assertThat(Sectors.offset(Sectors.position(offset))).isEqualTo(offset);
      assertThat(Sectors.position(offset) % Sectors.SECTOR_BYTES).isLessThan(Sectors.CONTENT_BYTES);
    }
    assertThat(Sectors.offset(510)).isEqualTo(504);
  }

  private static long stamp(long owner, long segmentId, int sector) {
    ByteBuffer bytes = ByteBuffer.allocate(Sectors.SECTOR_BYTES);
    new Sectors(owner, segmentId).fill(bytes, sector * Sectors.SECTOR_BYTES);
    return bytes.getLong(Sectors.CONTENT_BYTES);
  }
}
