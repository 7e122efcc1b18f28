package dev.balsa.server.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.log.Crc32c;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class CombinedCrc32cTest {
  @Test
  void equalsChecksumOfAllBytes() {
    Random random = new Random(1);
    byte[] bytes = new byte[17 << 20];
    random.nextBytes(bytes);
    CRC32C expected = new CRC32C();
    CombinedCrc32c combined = new CombinedCrc32c();
    for (int part = 0; part < 300; part++) {
      int length = part == 9 ? bytes.length : random.nextInt(1 << random.nextInt(22));
      int offset = random.nextInt(bytes.length - length + 1);
      expected.update(bytes, offset, length);
      if (random.nextBoolean()) {
        combined.append(ByteBuffer.wrap(bytes, offset, length));
      } else {
        combined.append(Crc32c.of(Bytes.wrap(bytes, offset, length)), length);
      }
      assertThat(combined.value()).as("part %d", part).isEqualTo((int) expected.getValue());
    }
  }
}
