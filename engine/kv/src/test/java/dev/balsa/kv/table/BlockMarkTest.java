package dev.balsa.kv.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.log.Crc32c;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockMarkTest {
  private static final int PAGE_BYTES = 4096;
  private static final long FILE_ID = 7;

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 9, 10})
  void blockOfZerosIsIntactOnlyIfAllOfItIsRead(int readableBytes) {
    Pointer block = new Pointer(0, 10, Crc32c.of(Bytes.wrap(new byte[10])));

    byte[] read =
        new BlockMark(Bytes.EMPTY, block)
            .read((position, into) -> into.put(new byte[readableBytes]));

    assertThat(read != null).isEqualTo(readableBytes == block.length());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3, 4, 9})
  void scanFindsEveryMarkOutsideAnUnreadablePage(int unreadablePage) {
    ByteBuffer file = ByteBuffer.allocate(10 * PAGE_BYTES);
    Bytes block = Bytes.wrap(new byte[1000]);
    byte[] mark = BlockMark.encode(FILE_ID, Bytes.EMPTY, block).toArray();
    List<Long> expected = new ArrayList<>();
    while (file.remaining() >= mark.length + block.length()) {
      long end = (long) file.position() + mark.length;
      if (file.position() / PAGE_BYTES != unreadablePage
          && (end - 1) / PAGE_BYTES != unreadablePage) {
        expected.add(end);
      }
      file.put(mark).put(block.toArray());
    }
    BlockMark.Source source =
        (position, into) -> {
          int at = (int) position;
          while (into.hasRemaining() && at < file.limit() && at / PAGE_BYTES != unreadablePage) {
            into.put(file.get(at));
            at++;
          }
        };

    List<Long> found = new ArrayList<>();
    BlockMark.scan(source, file.limit(), FILE_ID, each -> found.add(each.block().offset()));

    assertThat(found).isEqualTo(expected);
  }
}
