package dev.balsa.log.segments;

import static dev.balsa.log.segments.SnapshotsTest.SETTINGS;
import static dev.balsa.log.segments.SnapshotsTest.content;
import static dev.balsa.log.segments.SnapshotsTest.log;
import static dev.balsa.log.segments.SnapshotsTest.meta;
import static dev.balsa.log.segments.SnapshotsTest.take;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.log.disk.Checksum;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.snapshots.SnapshotHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class SnapshotFormatTest {
  @Test
  void reportsUnknownVersion() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    try (SegmentedLog log = log(disk, SETTINGS, 7)) {
      take(log, meta(5, 1), content(5, 10));
      ByteBuffer file = ByteBuffer.wrap(disk.bytes(SnapshotHeader.fileName(meta(5, 1))));
      file.putInt(12, 3).putInt(8, new Checksum(0, 0).of(file, 12, SnapshotHeader.BYTES_MIN));
      assertThatThrownBy(() -> log.snapshots().openNewest())
          .hasMessageContaining("it has format version 3, but this release reads version 5");
    }
  }
}
