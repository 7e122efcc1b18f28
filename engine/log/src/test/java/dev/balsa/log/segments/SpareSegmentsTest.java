package dev.balsa.log.segments;

import static dev.balsa.log.segments.SegmentedLogTest.command;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import dev.balsa.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests the recycling of old segment files. */
class SpareSegmentsTest {
  private static final LogSettings SETTINGS = Workload.SETTINGS;

  private final MemoryDisk disk = new MemoryDisk();
  private long last;

  private void write(SegmentedLog log, int entries) throws IOException {
    for (int i = 0; i < entries; i++) {
      log.append(null, List.of(command(++last, 1, "x".repeat(1700))));
      log.sync();
    }
  }

  private void discard(SegmentedLog log) throws IOException {
    SnapshotsTest.take(log, SnapshotsTest.meta(last, 1), SnapshotsTest.content(last, 10));
    log.append(null, new LogId(last, 1), List.of());
    log.sync();
  }

  private SegmentedLog open() throws IOException {
    return SegmentedLog.open(disk, SETTINGS);
  }

  private List<String> spares() throws IOException {
    return disk.list().stream().filter(name -> SegmentHeader.idOfSpare(name) > 0).toList();
  }

  @Test
  void regularCompactionAvoidsCreatingAndFillingFiles() throws IOException {
    try (SegmentedLog log = open()) {
      log.append(new HardState(1, 1), List.of());
      write(log, 6);
      discard(log);
      assertThat(spares()).hasSizeGreaterThanOrEqualTo(4);
      List<Operation> operations = new ArrayList<>();
      disk.listen(operations::add);
      write(log, 4);
      assertThat(operations).noneMatch(Operation.Create.class::isInstance);
      assertThat(operations)
          .noneMatch(
              each -> each instanceof Operation.Write write && write.bytes().length() > 2100);
      disk.listen(operation -> {});
    }
    try (SegmentedLog log = open()) {
      assertThat(log.lastIndex()).isEqualTo(10);
      for (long index = 7; index <= last; index++) {
        assertThat(log.read(index, 1)).hasSize(1);
      }
    }
  }

  /** By default, the entries between two snapshots fill four to eight segments. */
  @Test
  void steadyLogCreatesNoSegment() throws IOException {
    SplittableRandom random = new SplittableRandom(Seeds.FIRST);
    try (SegmentedLog log = open()) {
      log.append(new HardState(1, 1), List.of());
      write(log, 8);
      discard(log);
      List<Operation> operations = new ArrayList<>();
      for (int snapshots = 0; snapshots < 20; snapshots++) {
        disk.listen(operations::add);
        write(log, random.nextInt(4, 8));
        disk.listen(operation -> {});
        discard(log);
      }
      assertThat(operations).noneMatch(Operation.Create.class::isInstance);
    }
  }

  @Test
  void snapshotReclaimsSparesWhenDiskIsFull() throws IOException {
    try (SegmentedLog log = open()) {
      log.append(new HardState(1, 1), List.of());
      write(log, 6);
      discard(log);
      write(log, 1);
      assertThat(spares()).isNotEmpty();
      disk.listen(operation -> {
        if (operation instanceof Operation.Create && !spares().isEmpty()) {
          throw new DiskFullException("no space left on device");
        }
      });
      discard(log);
      assertThat(log.start().index()).isEqualTo(7);
    }
  }

  /**
   * Spares are not scrubbed, so undetected corruption in one could later appear as log corruption.
   */
  @Test
  void overwritesCorruptionInSpare() throws IOException {
    try (SegmentedLog log = open()) {
      log.append(new HardState(1, 1), List.of());
      write(log, 6);
      discard(log);
      for (String spare : spares()) {
        Arrays.fill(disk.bytes(spare), 1024, 4096, (byte) 0);
      }
      write(log, 3);
    }
    try (SegmentedLog log = open()) {
      assertThat(log.lastIndex()).isEqualTo(9);
    }
  }

  @Test
  void rewritesExactlyTheDamagedPagesOfALargeSpare() throws IOException {
    SplittableRandom random = new SplittableRandom(Seeds.FIRST);
    int segmentBytes = 512 * random.nextInt(300, 600);
    NewSegment.create(disk, 9, SETTINGS.owner(), segmentBytes).fill(segmentBytes);
    byte[] file = disk.bytes(SegmentHeader.newFileName(9));
    byte[] intact = file.clone();
    Set<Long> damaged = new HashSet<>();
    for (int i = 0; i < 10; i++) {
      int at = 512 * random.nextInt(segmentBytes / 512);
      Arrays.fill(file, at, at + 512, (byte) 0);
      damaged.add(at / 4096 * 4096L);
    }
    List<Long> written = new ArrayList<>();
    disk.listen(operation -> {
      if (operation instanceof Operation.Write write) {
        written.add(write.position());
      }
    });

    NewSegment.used(disk, 9, SETTINGS.owner(), segmentBytes).fill(segmentBytes);

    assertThat(written).containsExactlyInAnyOrderElementsOf(damaged);
    assertThat(disk.bytes(SegmentHeader.newFileName(9))).isEqualTo(intact);
  }

  @Test
  void deletesSpareWithWrongSizeOrNumber() throws IOException {
    try (SegmentedLog log = open()) {
      log.append(new HardState(1, 1), List.of());
      write(log, 6);
      discard(log);
    }
    disk.put(SegmentHeader.spareName(99), new byte[4096]);
    LogSettings longer = SETTINGS.withSizes(8192, 1800);
    try (SegmentedLog log = SegmentedLog.open(disk, longer)) {
      assertThat(spares()).doesNotContain(SegmentHeader.spareName(99));
      write(log, 6);
      assertThat(spares()).isEmpty();
      assertThat(log.read(last, 1)).hasSize(1);
    }
  }

  /** The file is recycled during the read. */
  @Test
  void readOfRecycledSegmentReturnsNothing() throws IOException {
    try (SegmentedLog log = open()) {
      log.append(new HardState(1, 1), List.of());
      write(log, 6);
      disk.listen(operation -> {
        if (operation instanceof Operation.Read) {
          disk.listen(other -> {});
          discard(log);
          write(log, 5);
        }
      });
      List<Entry> found = log.read(1, 1, 1000);
      assertThat(found).isEmpty();
      assertThat(log.read(7, 1000)).isNotEmpty();
    }
  }
}
