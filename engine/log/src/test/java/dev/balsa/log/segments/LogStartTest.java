package dev.balsa.log.segments;

import static dev.balsa.log.segments.SegmentedLogTest.command;
import static dev.balsa.log.segments.SnapshotsTest.SETTINGS;
import static dev.balsa.log.segments.SnapshotsTest.content;
import static dev.balsa.log.segments.SnapshotsTest.log;
import static dev.balsa.log.segments.SnapshotsTest.meta;
import static dev.balsa.log.segments.SnapshotsTest.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.core.TermRun;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import dev.balsa.log.faults.CrashOutcome;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import dev.balsa.log.listing.LogItem;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.log.snapshots.SnapshotHeader;
import dev.balsa.log.statefiles.FileList;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the start of a log after compaction (§7). */
class LogStartTest {
  private static final int LENGTH = Workload.SNAPSHOT_BYTES;

  private final MemoryDisk disk = new MemoryDisk();

  private static void start(SegmentedLog log, long index, long term) throws IOException {
    log.append(null, new LogId(index, term), List.of());
    log.sync();
  }

  private List<String> segments() throws IOException {
    return CorruptionTest.segments(disk);
  }

  /**
   * Returns a multi-segment log of 100 entries in term 1, with a snapshot at 60 and compacted up to
   * 50.
   */
  private SegmentedLog discarded() throws IOException {
    SegmentedLog log = log(disk, SETTINGS, 100);
    take(log, meta(60, 1), content(60, LENGTH));
    start(log, 50, 1);
    return log;
  }

  @Test
  void matchingStartKeepsLaterEntries() throws IOException {
    try (SegmentedLog log = discarded()) {
      assertThat(log.start()).isEqualTo(new LogId(50, 1));
      assertThat(log.lastIndex()).isEqualTo(100);
      assertThat(log.durableIndex()).isEqualTo(100);
      assertThat(log.read(50, 1000)).isEmpty();
      assertThat(log.read(51, 1)).containsExactly(command(51, 1, "x".repeat(100)));
      assertThat(segments()).doesNotContain(SegmentHeader.fileName(1), SegmentHeader.fileName(2));
    }
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      assertThat(log.recovered().start()).isEqualTo(new LogId(50, 1));
      assertThat(log.recovered().terms()).containsExactly(new TermRun(1, 51));
      assertThat(State.of(log).entries()).hasSize(50);
    }
  }

  @Test
  void conflictingStartEmptiesLog() throws IOException {
    try (SegmentedLog log = log(disk, SETTINGS, 100)) {
      take(log, meta(80, 2), content(80, LENGTH));
      log.append(
          new HardState(2, 0), new LogId(80, 2), List.of(command(81, 2, "a"), command(82, 2, "b")));
      assertThat(log.lastIndex()).isEqualTo(82);
      assertThat(log.durableIndex()).isEqualTo(100);
      log.sync();
      assertThat(log.durableIndex()).isEqualTo(82);
      assertThat(log.read(80, 1000)).isEmpty();
      assertThat(log.read(81, 1000)).hasSize(2);
      assertThat(segments()).hasSize(1);
    }
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      assertThat(log.recovered().terms()).containsExactly(new TermRun(2, 81));
      assertThat(log.recovered().recent()).hasSize(2);
      assertThat(log.recovered().snapshot()).isEqualTo(meta(80, 2));
    }
  }

  @Test
  void rejectsInvalidStartWithoutChanges() throws IOException {
    try (SegmentedLog log = discarded()) {
      assertRejected(log, new LogId(50, 1), List.of(), "moves from");
      assertRejected(log, new LogId(49, 1), List.of(), "moves from");
      assertRejected(log, new LogId(120, 2), List.of(), "has term 2, but the current term is 1");
      List<Entry> hole = List.of(command(122, 1, "a"));
      assertRejected(log, new LogId(120, 1), hole, "entry 122 of term 1 follows");
      assertRejected(log, new LogId(60, 1), List.of(command(60, 1, "a")), "entry 60 of term 1");
      assertRejected(log, null, List.of(command(50, 1, "a")), "precedes the start of the log");
      assertThat(log.lastIndex()).isEqualTo(100);
      assertThat(log.start()).isEqualTo(new LogId(50, 1));
    }
  }

  private static void assertRejected(
      SegmentedLog log, LogId start, List<Entry> entries, String reason) {
    assertThatThrownBy(() -> log.append(null, start, entries))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void deletesSegmentsDurablyInOrderAndInBatches() throws IOException {
    List<String> deleted = new ArrayList<>();
    try (SegmentedLog log = log(disk, SETTINGS, 400)) {
      take(log, meta(400, 1), content(400, LENGTH));
      List<String> before = segments();
      List<Operation> operations = new ArrayList<>();
      disk.listen(operations::add);
      start(log, 400, 1);
      assertThat(segments()).hasSize(before.size() - OldSegments.DELETES_PER_SYNC);
      for (int i = 0; i < before.size(); i++) {
        log.sync();
      }
      for (int i = 0; i < operations.size(); i++) {
        String name = removed(operations.get(i));
        if (!name.isEmpty()) {
          deleted.add(name);
          assertThat(operations.get(i + 1)).isInstanceOf(Operation.SyncNames.class);
        }
      }
      assertThat(deleted).isEqualTo(before.subList(0, before.size() - 1));
      assertThat(disk.list())
          .filteredOn(name -> SegmentHeader.idOfSpare(name) > 0)
          .hasSize(SpareSegments.COUNT_MAX);
    }
  }

  /** Returns the segment that an operation deletes or turns into a spare. */
  private static String removed(Operation operation) {
    return switch (operation) {
      case Operation.Delete delete -> delete.name();
      case Operation.Rename rename when SegmentHeader.idOfSpare(rename.to()) > 0 -> rename.from();
      default -> "";
    };
  }

  @Test
  void deletesLeftoverSegmentsAtNextStart() throws IOException {
    MemoryDisk killed;
    try (SegmentedLog log = log(disk, SETTINGS, 400)) {
      take(log, meta(400, 1), content(400, LENGTH));
      start(log, 400, 1);
      killed = disk.copy();
    }
    assertThat(CorruptionTest.segments(killed)).hasSizeGreaterThan(1);
    try (SegmentedLog log = SegmentedLog.open(killed, SETTINGS)) {
      assertThat(CorruptionTest.segments(killed)).hasSize(1);
      assertThat(log.recovered().start()).isEqualTo(new LogId(400, 1));
      assertThat(log.recovered().lastIndex()).isEqualTo(400);
    }
  }

  @Test
  void deletesObsoleteSegmentsWhenDiskIsFull() throws IOException {
    try (SegmentedLog log = log(disk, SETTINGS, 400)) {
      take(log, meta(400, 1), content(400, LENGTH));
      start(log, 400, 1);
      AtomicBoolean rejected = new AtomicBoolean();
      disk.listen(operation -> {
        if (operation instanceof Operation.Create && segments().size() > 5) {
          rejected.set(true);
          throw new DiskFullException("no space left on device");
        }
      });
      long last = 403 + SpareSegments.COUNT_MAX;
      for (long index = 401; index <= last; index++) {
        log.append(null, List.of(command(index, 1, "y".repeat(1700))));
      }
      log.sync();
      assertThat(rejected).isTrue();
      assertThat(log.durableIndex()).isEqualTo(last);
    }
  }

  @Test
  void readRacingWithCompactionReturnsNothing() throws IOException {
    try (SegmentedLog log = log(disk, SETTINGS, 100)) {
      take(log, meta(60, 1), content(60, LENGTH));
      disk.listen(operation -> {
        if (operation instanceof Operation.Open) {
          disk.listen(other -> {});
          start(log, 50, 1);
        }
      });
      assertThat(log.read(3, 1000)).isEmpty();
      assertThat(log.start().index()).isEqualTo(50);
    }
  }

  /** Only compaction can account for missing leading segments. */
  @Test
  void rejectsMissingFirstSegmentUnlessCompacted() throws IOException {
    log(disk, SETTINGS, 100).close();
    disk.delete(SegmentHeader.fileName(1));
    assertCorrupt(disk, SegmentHeader.fileName(1), "its entries have not been compacted");
    MemoryDisk other = new MemoryDisk();
    try (SegmentedLog log = log(other, SETTINGS, 100)) {
      take(log, meta(60, 1), content(60, LENGTH));
      start(log, 50, 1);
    }
    String needed = CorruptionTest.segments(other).getFirst();
    other.delete(needed);
    assertCorrupt(other, needed, "its entries have not been compacted");
  }

  /** B40: a gap between the snapshot and the first entry. */
  @Test
  void b40RejectsCompactedLogWithoutSnapshot() throws IOException {
    discarded().close();
    String name = SnapshotHeader.fileName(meta(60, 1));
    MemoryDisk missing = disk.copy();
    missing.delete(name);
    String wanted = SnapshotHeader.fileName(50, 1);
    assertCorrupt(missing, wanted, "the log starts after entry 50 of term 1", "there is none");
    MemoryDisk corrupt = disk.copy();
    corrupt.bytes(name)[512 + 512 + 20] ^= 1;
    assertCorrupt(corrupt, name, "at byte 1024", "this one is corrupt: chunk 1");
    MemoryDisk early = disk.copy();
    early.delete(name);
    early.put(SnapshotHeader.fileName(meta(49, 1)), snapshotFile(meta(49, 1)));
    assertCorrupt(early, wanted, "the log starts after entry 50 of term 1");
    MemoryDisk without = disk.copy();
    for (String segment : segments()) {
      without.delete(segment);
    }
    assertCorrupt(without, SegmentHeader.fileName(1), "the log is missing, but " + name);
  }

  @Test
  void deletesCorruptSnapshotThatIsNotNeeded() throws IOException {
    discarded().close();
    String older = SnapshotHeader.fileName(meta(50, 1));
    String newer = SnapshotHeader.fileName(meta(60, 1));
    disk.put(older, snapshotFile(meta(50, 1)));
    disk.bytes(newer)[600] ^= 1;
    assertThat(LogScanner.of(disk).verify().isIntact()).isTrue();
    assertThat(LogScanner.of(disk).verify().findings())
        .containsExactly(
            new LogItem.UnusableSnapshot(newer, 512, "chunk 0 does not match its checksum"));
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      assertThat(log.recovered().snapshot()).isEqualTo(meta(50, 1));
      assertThat(disk.list()).contains(older).doesNotContain(newer);
    }
    MemoryDisk whole = new MemoryDisk();
    try (SegmentedLog log = log(whole, SETTINGS, 100)) {
      take(log, meta(60, 1), content(60, LENGTH));
    }
    whole.bytes(newer)[600] ^= 1;
    try (SegmentedLog log = SegmentedLog.open(whole, SETTINGS)) {
      assertThat(log.recovered().snapshot()).isNull();
      assertThat(log.recovered().lastIndex()).isEqualTo(100);
      assertThat(whole.list()).doesNotContain(newer);
    }
  }

  /** B37: a crash at any point while a snapshot is installed over a conflicting log. */
  @Test
  void b37CrashDuringInstallLeavesOldLogOrSnapshot() throws IOException {
    State old = State.EMPTY.with(new HardState(1, 1));
    for (long index = 1; index <= 100; index++) {
      old = old.with(command(index, 1, "x".repeat(100)));
    }
    State installed = old.with(meta(80, 3));
    List<Operation> operations = new ArrayList<>();
    MemoryDisk again;
    try (SegmentedLog log = log(disk, SETTINGS, 100)) {
      again = disk.copy();
      disk.listen(operation -> {
        if (operation.changes()) {
          operations.add(operation);
        }
      });
      take(log, meta(80, 3), content(80, LENGTH));
      log.append(new HardState(3, 0), new LogId(80, 3), List.of());
      log.sync();
    }
    boolean committed = false;
    for (Operation operation : operations) {
      again.redo(operation);
      committed |= operation instanceof Operation.SyncNames;
      List<MemoryDisk> left = new ArrayList<>(CrashPointsTest.cuts(again));
      left.add(again.copy());
      for (MemoryDisk one : left) {
        State state;
        try (SegmentedLog log = SegmentedLog.open(one, SETTINGS)) {
          state = State.of(log);
          assertThat(state).as("after %s", operation).isIn(old, installed);
          assertThat(state.equals(installed) || !committed).as("after %s", operation).isTrue();
        }
        try (SegmentedLog log =
            SegmentedLog.open(one.afterPowerFailure(CrashOutcome.ALL_LOST), SETTINGS)) {
          assertThat(State.of(log)).as("after %s, twice", operation).isEqualTo(state);
        }
      }
    }
    assertThat(operations).anyMatch(operation -> !removed(operation).isEmpty());
  }

  /** At least the requested bytes are retained, and at most one extra segment. */
  @Test
  void retainsEntriesForLaggingFollowers() throws IOException {
    try (SegmentedLog log = discarded()) {
      int recordBytes = LogRecord.HEAD_BYTES + 100;
      for (long upTo = 51; upTo <= 100; upTo++) {
        for (long kept = 0; kept < 70L * recordBytes; kept += 77) {
          long index = log.discardableIndex(upTo, kept);
          assertThat(index).isBetween(50L, upTo);
          long exact = upTo - (kept + recordBytes - 1) / recordBytes;
          assertThat(index).isBetween(Math.max(50, exact - 5), Math.max(50, exact + 5));
        }
        assertThat(log.discardableIndex(upTo, 0)).isEqualTo(upTo);
        assertThat(log.discardableIndex(upTo, Long.MAX_VALUE)).isEqualTo(50);
      }
      assertThat(log.discardableIndex(200, 0)).isEqualTo(100);
      assertThat(log.discardableIndex(40, 0)).isEqualTo(40);
    }
  }

  @Test
  void listingShowsStartsAndSnapshots() throws IOException {
    discarded().close();
    List<LogItem> items = new ArrayList<>();
    LogScanner.of(disk).cat(items::add);
    assertThat(items)
        .filteredOn(LogItem.StartMoved.class::isInstance)
        .singleElement()
        .isEqualTo(
            new LogItem.StartMoved(segments().getLast(), startOffset(), new LogId(50, 1), false));
    assertThat(items.getLast())
        .isEqualTo(
            new LogItem.SnapshotFound(
                SnapshotHeader.fileName(meta(60, 1)), 0, meta(60, 1), 512 + 2 * 16 + LENGTH + 28));
    assertThat(LogScanner.of(disk).verify())
        .isEqualTo(
            new LogScanner.Verdict(
                segments().size(),
                new LogId(50, 1),
                100,
                new HardState(1, 1),
                meta(60, 1),
                FileList.EMPTY,
                List.of()));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  void rejectsOtherFormatVersion(int version) throws IOException {
    log(disk, SETTINGS, 20).close();
    setVersion(disk, SegmentHeader.fileName(1), version);
    assertCorrupt(
        disk,
        SegmentHeader.fileName(1),
        "format version " + version + ", but this release reads version 4");
  }

  private static void setVersion(MemoryDisk disk, String name, int version) {
    // The checksum treats the stamp as zeros.
    ByteBuffer file = ByteBuffer.wrap(disk.bytes(name)).putInt(12, version).putLong(504, 0);
    file.putInt(8, new Checksum(0, 0).of(file, 12, 512));
  }

  private long startOffset() throws IOException {
    SegmentImage file = new SegmentImage(ByteBuffer.wrap(disk.bytes(segments().getLast()).clone()));
    long[] offset = {0};
    new SegmentScan(SegmentHeader.decode(file.content()), file)
        .run((record, bytes) -> {
          offset[0] =
              record.kind() == LogRecord.START ? Sectors.position(record.offset()) : offset[0];
          return null;
        });
    return offset[0];
  }

  private static byte[] snapshotFile(SnapshotMeta meta) throws IOException {
    MemoryDisk other = new MemoryDisk();
    try (SegmentedLog log = log(other, SETTINGS, 100)) {
      take(log, meta, content(meta.index(), LENGTH));
    }
    return other.bytes(SnapshotHeader.fileName(meta)).clone();
  }

  private static void assertCorrupt(MemoryDisk disk, String file, String... texts)
      throws IOException {
    disk.listen(operation -> {
      if (operation.changes()) {
        throw new AssertionError(operation.toString());
      }
    });
    assertThatThrownBy(() -> SegmentedLog.open(disk, SETTINGS))
        .isInstanceOfSatisfying(
            CorruptLogException.class, e -> assertThat(e.file()).isEqualTo(file))
        .hasMessageContainingAll(texts);
    disk.listen(operation -> {});
    LogScanner.Verdict verdict = LogScanner.of(disk).verify();
    assertThat(verdict.isIntact()).isFalse();
    assertThat(verdict.findings()).extracting(LogItem::file).contains(file);
  }

  @Test
  void opensIfNeitherTheSegmentNorTheDiskHasRoomForTheStartOfANewerSnapshot() throws IOException {
    try (SegmentedLog log = log(disk, SETTINGS, 1)) {
      while (log.remainingBytes() > 0 && log.openSegmentId() == 1) {
        log.append(null, List.of(command(log.lastIndex() + 1, 1, "x")));
        log.sync();
      }
      assertThat(log.openSegmentId()).isOne();
      take(log, meta(900, 1), content(900, LENGTH));
    }
    disk.listen(operation -> {
      if (operation instanceof Operation.Create) {
        throw new DiskFullException("no space left on device");
      }
    });
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      assertThat(log.isFull()).isTrue();
      assertThat(log.recovered().start()).isEqualTo(new LogId(900, 1));
      disk.listen(operation -> {});
      log.append(null, List.of(command(901, 1, "y")));
      log.sync();
    }
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      assertThat(State.of(log).entries()).containsExactly(command(901, 1, "y"));
    }
  }
}
