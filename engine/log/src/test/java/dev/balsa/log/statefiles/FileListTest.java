package dev.balsa.log.statefiles;

import static dev.balsa.log.segments.SnapshotsTest.meta;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.disk.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class FileListTest {
  private static final FileList LIST =
      new FileList(List.of(new ListedFile("b-2", 1L << 40, -1), new ListedFile("a", 0, 7)));

  @Test
  void decodesOnlyForItsSnapshotAndOwner() throws IOException {
    ByteBuffer bytes = LIST.encode(meta(5, 1), 9);
    assertThat(FileList.decode(bytes, meta(5, 1), 9)).isEqualTo(LIST);
    assertThat(LIST.names()).containsExactly("a", "b-2");
    assertThatThrownBy(() -> FileList.decode(bytes, meta(6, 1), 9))
        .hasMessageContaining("checksum");
    assertThatThrownBy(() -> FileList.decode(bytes, meta(5, 1), 8))
        .hasMessageContaining("another data directory");
  }

  @Test
  void rejectsEveryFlippedByteAndEveryTruncation() {
    for (int at = 0; at < LIST.encode(meta(5, 1), 9).limit(); at++) {
      ByteBuffer flipped = LIST.encode(meta(5, 1), 9);
      flipped.put(at, (byte) ~flipped.get(at));
      assertRejected(flipped);
      assertRejected(LIST.encode(meta(5, 1), 9).limit(at));
    }
  }

  @Test
  void rejectsMalformedContentsWithValidChecksum() {
    for (int length = 28; length < LIST.encode(meta(5, 1), 9).limit(); length++) {
      assertRejected(sealed(LIST.encode(meta(5, 1), 9).limit(length)));
    }
    assertRejected(sealed(LIST.encode(meta(5, 1), 9).put(29, (byte) '/')));
  }

  @Test
  void rejectsNamesThatLeaveTheDirectoryOrRepeat() {
    for (String name : List.of("", "../a", "a.snap", "A", "a".repeat(101))) {
      assertThatThrownBy(() -> new ListedFile(name, 0, 0))
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> LIST.replace(List.of(), List.of(new ListedFile("a", 1, 1))))
        .hasMessage("a is listed twice");
  }

  private static ByteBuffer sealed(ByteBuffer bytes) {
    return bytes.putInt(8, new Checksum(5, 1).of(bytes, 12, bytes.limit()));
  }

  private static void assertRejected(ByteBuffer bytes) {
    assertThatThrownBy(() -> FileList.decode(bytes, meta(5, 1), 9))
        .isInstanceOf(CorruptSnapshotException.class);
  }
}
