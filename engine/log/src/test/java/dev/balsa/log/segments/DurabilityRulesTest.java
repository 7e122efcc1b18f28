package dev.balsa.log.segments;

import static dev.balsa.log.segments.SegmentedLogTest.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.FailedLogException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import dev.balsa.log.faults.CrashOutcome;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import dev.balsa.log.listing.LogScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Basic tests of each durability rule. The exhaustive tests are in the other classes of this
 * package.
 */
class DurabilityRulesTest {
  private static final LogSettings SETTINGS = Workload.SETTINGS;
  private static final String SEGMENT = "0000000001.segment";
  private static final int FIRST_BATCH = Sectors.SECTOR_BYTES;

  @Test
  void d1ChecksumCoversRecordAndStreamPosition() {
    Checksum checksum = new Checksum(7, 1);
    ByteBuffer bytes = ByteBuffer.allocate(200);
    LogRecord.encode(bytes, checksum, 99, LogRecord.ENTRY, 1, 5, 6, Bytes.utf8("payload"));
    int end = bytes.position();
    LogRecord record = LogRecord.decode(bytes, 0, end, checksum);
    assertThat(record).isNotNull();
    assertThat(List.of(record.previous(), record.kind())).containsExactly(99, 2);
    assertThat(List.of(record.term(), record.index())).containsExactly(5L, 6L);
    for (int bit = 0; bit < 8 * end; bit++) {
      bytes.put(bit / 8, (byte) (bytes.get(bit / 8) ^ (1 << bit % 8)));
      assertThat(LogRecord.decode(bytes, 0, end, checksum)).as("bit %d", bit).isNull();
      bytes.put(bit / 8, (byte) (bytes.get(bit / 8) ^ (1 << bit % 8)));
    }
    assertThat(LogRecord.decode(bytes, 0, end, new Checksum(7, 2))).isNull();
    assertThat(LogRecord.decode(bytes, 0, end, new Checksum(8, 1))).isNull();
  }

  @Test
  void d1RejectsCorruptOrMisplacedBatchHeader() {
    Checksum checksum = new Checksum(7, 1);
    ByteBuffer file = ByteBuffer.allocate(4096);
    BatchFrame frame = new BatchFrame(1008, 5, 40, 504, 99);
    frame.encodeHead(file.slice(1008, 504), checksum);
    assertThat(BatchFrame.decode(file, 1008, checksum)).isEqualTo(frame);
    for (int bit = 0; bit < 8 * BatchFrame.HEAD_BYTES; bit++) {
      int at = 1008 + bit / 8;
      file.put(at, (byte) (file.get(at) ^ (1 << bit % 8)));
      assertThat(BatchFrame.decode(file, 1008, checksum)).as("bit %d", bit).isNull();
      file.put(at, (byte) (file.get(at) ^ (1 << bit % 8)));
    }
    file.put(2016, file, 1008, 504);
    assertThat(BatchFrame.decode(file, 2016, checksum)).isNull();
    assertThat(BatchFrame.decode(file, 1008, new Checksum(7, 2))).isNull();
  }

  /** The data is intact and at the right position, but follows different records. */
  @Test
  void d1RejectsRecordOrBatchFromAnotherHistory() throws IOException {
    byte[] other = twoBatches("then").bytes(SEGMENT);
    int second = FIRST_BATCH + BatchFrame.HEAD_BYTES + 2 * LogRecord.HEAD_BYTES + 4;
    MemoryDisk record = twoBatches("now!");
    System.arraycopy(other, second, record.bytes(SEGMENT), second, LogRecord.HEAD_BYTES + 4);
    assertThatThrownBy(() -> SegmentedLog.open(record, SETTINGS))
        .isInstanceOf(CorruptLogException.class)
        .hasMessageContaining("a record does not continue the previous record");
    MemoryDisk batch = twoBatches("now!");
    System.arraycopy(other, FIRST_BATCH + 512, batch.bytes(SEGMENT), FIRST_BATCH + 512, 512);
    assertThatThrownBy(() -> SegmentedLog.open(batch, SETTINGS))
        .isInstanceOf(CorruptLogException.class)
        .hasMessageContaining("a batch does not continue the previous batch");
  }

  private static MemoryDisk twoBatches(String first) throws IOException {
    MemoryDisk disk = new MemoryDisk();
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      log.append(new HardState(1, 2), List.of(command(1, 1, first), command(2, 1, "same")));
      log.sync();
      log.append(null, List.of(command(3, 1, "third")));
      log.sync();
    }
    return disk;
  }

  @Test
  void d2TruncatesTornLastBatch() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      log.append(new HardState(1, 1), List.of(command(1, 1, "acknowledged")));
      log.sync();
      log.append(null, List.of(command(2, 1, "x".repeat(900)), command(3, 1, "y")));
      disk.listen(operation -> {
        if (operation instanceof Operation.Sync) {
          throw new IOException("power failure");
        }
      });
      assertThatThrownBy(log::sync).hasMessage("power failure");
    }
    for (CrashOutcome fate :
        List.of(
            CrashOutcome.ALL_LOST,
            CrashOutcome.HEAD_LOST,
            CrashOutcome.END_LOST,
            CrashOutcome.STRIPES)) {
      try (SegmentedLog log = SegmentedLog.open(disk.afterPowerFailure(fate), SETTINGS)) {
        assertThat(log.lastIndex()).isLessThan(3);
        assertThat(log.read(1, 1)).containsExactly(command(1, 1, "acknowledged"));
      }
    }
  }

  /**
   * One sync may cover several batches. Until it returns, none may mark an earlier one as synced,
   * and any of them may be lost.
   */
  @Test
  void d2PowerFailureWithinOneSyncLeavesTornTail() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    List<Operation.Write> writes = new ArrayList<>();
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      log.append(new HardState(1, 1), List.of(command(1, 1, "acknowledged")));
      log.sync();
      for (int index = 2; index <= 3; index++) {
        log.append(null, List.of(command(index, 1, "x".repeat(700))));
      }
      disk.listen(operation -> {
        if (operation instanceof Operation.Write write) {
          writes.add(write);
        } else if (operation instanceof Operation.Sync) {
          throw new IOException("power failure");
        }
      });
      assertThatThrownBy(log::sync).hasMessage("power failure");
    }
    assertThat(writes).as("one for each batch").hasSize(2);
    for (int lost = 0; lost < writes.size(); lost++) {
      MemoryDisk left = disk.afterPowerFailure(without(lost));
      assertThat(LogScanner.of(left).verify().isIntact()).as("batch %d is lost", lost).isTrue();
      try (SegmentedLog log = SegmentedLog.open(left, SETTINGS)) {
        assertThat(log.lastIndex()).isEqualTo(1 + lost);
      }
    }
  }

  /** Returns an outcome that loses only the given write. */
  static CrashOutcome without(int lost) {
    return new CrashOutcome() {
      @Override
      public boolean keeps(int write, int sector, int sectors) {
        return write != lost;
      }

      @Override
      public int namesKept(int changes) {
        return changes;
      }
    };
  }

  @Test
  void d2DoesNotTruncateCorruptLastBatch() throws IOException {
    MemoryDisk disk = threeBatches();
    disk.bytes(SEGMENT)[FIRST_BATCH + 2 * 512 + 60] ^= 1;
    assertThatThrownBy(() -> SegmentedLog.open(disk, SETTINGS))
        .isInstanceOf(CorruptLogException.class)
        .hasMessageContaining("0000000001.segment at byte 1568, starting at entry 3:");
  }

  @Test
  void d2DoesNotTruncateBadRecordBeforeValidOne() throws IOException {
    MemoryDisk disk = threeBatches();
    // The second batch appears unwritten, but the third marks it as synced.
    CorruptionTest.unwrite(disk.bytes(SEGMENT), FIRST_BATCH + 512, 512);
    assertThatThrownBy(() -> SegmentedLog.open(disk, SETTINGS))
        .isInstanceOf(CorruptLogException.class)
        .hasMessageContaining("a later batch records it as synced");
  }

  @Test
  void d2LimitationLostLastBatchLooksUnwritten() throws IOException {
    MemoryDisk disk = threeBatches();
    CorruptionTest.unwrite(disk.bytes(SEGMENT), FIRST_BATCH + 1024, 512);
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      assertThat(log.lastIndex()).isEqualTo(2);
    }
  }

  @Test
  void d3CorruptionReportsLocationAndRemedy() throws IOException {
    MemoryDisk disk = threeBatches();
    disk.bytes(SEGMENT)[FIRST_BATCH + 512 + 60] ^= 1;
    assertThatThrownBy(() -> SegmentedLog.open(disk, SETTINGS))
        .isInstanceOfSatisfying(
            CorruptLogException.class,
            e -> {
              assertThat(e.file()).isEqualTo(SEGMENT);
              assertThat(e.offset()).isEqualTo(FIRST_BATCH + 512 + BatchFrame.HEAD_BYTES);
              assertThat(e.index()).isEqualTo(2);
            })
        .hasMessageContaining("rejoin as a new member")
        .hasMessageContaining("restore a backup")
        .hasMessageContaining("balsa log verify");
  }

  @Test
  void d4HardStateSharesStreamWithEntries() throws IOException {
    LogSettings settings = SETTINGS.withSizes(1 << 16, 1800);
    MemoryDisk disk = threeBatches(settings);
    try (SegmentedLog log = SegmentedLog.open(disk, settings)) {
      assertThat(log.recovered().hardState()).isEqualTo(new HardState(1, 2));
      List<Operation> operations = new ArrayList<>();
      disk.listen(operations::add);
      log.append(new HardState(2, 3), List.of(command(4, 2, "d")));
      log.sync();
      assertThat(operations).hasSize(2);
    }
  }

  @Test
  void d5NeverRetriesFailedSync() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    int[] syncs = {0};
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      disk.listen(operation -> {
        if (operation instanceof Operation.Sync && syncs[0]++ == 0) {
          throw new IOException("input/output error");
        }
      });
      log.append(new HardState(1, 1), List.of(command(1, 1, "a")));
      assertThatThrownBy(log::sync).hasMessage("input/output error");
      for (int i = 0; i < 3; i++) {
        assertThatThrownBy(log::sync).isInstanceOf(FailedLogException.class);
      }
    }
    assertThat(syncs[0]).isEqualTo(1);
  }

  @Test
  void d6RecoveredDataIsDurableAfterFailedSync() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      disk.listen(operation -> {
        if (operation instanceof Operation.Sync sync) {
          disk.forgetUnsynced(sync.file());
          throw new IOException("input/output error");
        }
      });
      log.append(new HardState(1, 1), List.of(command(1, 1, "only in the cache")));
      assertThatThrownBy(log::sync).hasMessage("input/output error");
    }
    MemoryDisk restarted = disk.copy();
    try (SegmentedLog log = SegmentedLog.open(restarted, SETTINGS)) {
      assertThat(log.lastIndex()).isEqualTo(1);
    }
    try (SegmentedLog log =
        SegmentedLog.open(restarted.afterPowerFailure(CrashOutcome.ALL_LOST), SETTINGS)) {
      assertThat(log.read(1, 1)).containsExactly(command(1, 1, "only in the cache"));
    }
  }

  private static MemoryDisk threeBatches() throws IOException {
    return threeBatches(SETTINGS);
  }

  private static MemoryDisk threeBatches(LogSettings settings) throws IOException {
    MemoryDisk disk = new MemoryDisk();
    try (SegmentedLog log = SegmentedLog.open(disk, settings)) {
      log.append(new HardState(1, 2), List.of());
      for (Entry entry :
          List.of(command(1, 1, "first"), command(2, 1, "second"), command(3, 1, "third"))) {
        log.append(null, List.of(entry));
        log.sync();
      }
    }
    return disk;
  }
}
