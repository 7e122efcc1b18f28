package dev.balsa.log.segments;

import static dev.balsa.log.segments.SegmentedLogTest.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.FailedLogException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import dev.balsa.log.faults.CrashOutcome;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.testing.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the start of a segment with one sync (docs/design/storage.md#segments), and each state that
 * a crash can leave there. {@link CrashPointsTest} visits every operation, including those that
 * recycle files.
 */
class SegmentRollTest {
  private static final LogSettings SETTINGS = Workload.SETTINGS.withSizes(32 << 10, 1800);

  private final MemoryDisk disk = new MemoryDisk();
  private SegmentedLog log;
  private int wakes;

  @BeforeEach
  void open() throws IOException {
    log = SegmentedLog.open(disk, SETTINGS);
    log.delegate(() -> wakes++);
    log.append(new HardState(1, 1), List.of());
  }

  @AfterEach
  void close() throws IOException {
    log.close();
  }

  /** Each entry is a batch of two sectors. */
  private void write(int entries) throws IOException {
    for (int i = 0; i < entries; i++) {
      long index = log.lastIndex() + 1;
      log.append(null, List.of(command(index, 1, "%04d".formatted(index).repeat(200))));
    }
    log.sync();
  }

  private void compact() throws IOException {
    long last = log.lastIndex();
    SnapshotsTest.take(log, SnapshotsTest.meta(last, 1), SnapshotsTest.content(last, 10));
    log.append(null, new LogId(last, 1), List.of());
  }

  private void runBackground() throws IOException {
    while (log.oldSegments().step() || log.nextSegment().preallocateChunk()) {}
  }

  /** Fills the open segment so that the next write starts the ready one, and returns its name. */
  private String fill() throws IOException {
    while (log.remainingBytes() >= 2 * Sectors.CONTENT_BYTES) {
      write(1);
      runBackground();
    }
    return SegmentHeader.fileName(log.openSegmentId() + 1);
  }

  /** Like {@link #fill}, but the ready file may be a former segment with its old header. */
  private String fill(boolean recycled) throws IOException {
    String ready = fill();
    if (recycled) {
      write(1);
      compact();
      ready = fill();
      assertThat(disk.bytes(ready)).startsWith("BALSALOG".chars().toArray());
    }
    return ready;
  }

  /** Returns the disk as it is before the sync of the next write. */
  private MemoryDisk beforeSync() throws IOException {
    List<MemoryDisk> copies = new ArrayList<>();
    disk.listen(operation -> {
      if (operation instanceof Operation.Sync) {
        copies.add(disk.copy());
      }
    });
    write(1);
    assertThat(copies).hasSize(1);
    return copies.getFirst();
  }

  /** Recovers a disk, checks that the scanner agrees, and returns the last index. */
  private static long recover(MemoryDisk left) throws IOException {
    LogScanner.Verdict verdict = LogScanner.of(left).verify();
    assertThat(verdict.isIntact()).as("%s", verdict).isTrue();
    try (SegmentedLog recovered = SegmentedLog.open(left, SETTINGS)) {
      assertThat(recovered.lastIndex()).isEqualTo(verdict.lastIndex());
      return recovered.lastIndex();
    }
  }

  private static void assertRejected(MemoryDisk left, String name) throws IOException {
    assertThat(LogScanner.of(left).verify().isIntact()).isFalse();
    assertThatThrownBy(() -> SegmentedLog.open(left, SETTINGS))
        .isInstanceOfSatisfying(
            CorruptLogException.class, corruption -> assertThat(corruption.file()).isEqualTo(name));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void writerSyncsOncePerCallAcrossSegmentsAndCompactions(int entries) throws IOException {
    for (int i = 1; log.openSegmentId() < 12; i++) {
      if (i % 50 == 0) {
        compact();
      }
      List<Operation> operations = new ArrayList<>();
      disk.listen(operations::add);
      int wakesBefore = wakes;
      write(entries);
      assertThat(operations)
          .filteredOn(operation -> !(operation instanceof Operation.Write))
          .singleElement()
          .isInstanceOf(Operation.Sync.class);
      assertThat(wakes > wakesBefore)
          .isEqualTo(log.oldSegments().hasWork() || log.nextSegment().needsPreallocation());
      runBackground();
    }
    assertThat(disk.list()).doesNotContain(SegmentHeader.fileName(1));
    assertThat(recover(disk.afterPowerFailure(CrashOutcome.ALL_LOST))).isEqualTo(log.lastIndex());
  }

  @Test
  void lossOfNewSegmentAfterNormalCloseIsDetected() throws IOException {
    String newest = fill();
    write(1);
    log.close();
    disk.delete(newest);
    assertThatThrownBy(() -> SegmentedLog.open(disk, SETTINGS))
        .isInstanceOf(CorruptLogException.class);
  }

  @Test
  void writerDoesNotWaitWhileSegmentIsRecycled() throws Exception {
    fill();
    write(1);
    compact();
    log.sync();
    assertThat(log.oldSegments().step()).as("the seal").isTrue();
    // This is enough to make the writer check the free space, which includes the spares.
    FutureTask<Long> writing =
        new FutureTask<>(() -> {
          write(40);
          return log.openSegmentId();
        });
    log.nextSegment().finish(3);
    disk.listen(operation -> {
      if (operation instanceof Operation.SyncNames) {
        Thread.ofPlatform().daemon().start(writing);
        Await.until("the writer is done", writing::isDone);
      }
    });
    assertThat(log.oldSegments().step()).isTrue();
    assertThat(writing.get()).isEqualTo(3);
  }

  @Test
  void startDeletesFileThatWasBeingFilled() throws IOException {
    write(5);
    disk.listen(operation -> {
      if (operation instanceof Operation.Rename) {
        throw new IOException("killed");
      }
    });
    assertThatThrownBy(this::runBackground).hasMessage("killed");
    MemoryDisk left = disk.copy();
    assertThat(left.list()).contains(SegmentHeader.newFileName(2));
    assertThat(recover(left)).isEqualTo(5);
    assertThat(left.list()).containsExactly(SegmentHeader.fileName(1), "reserve");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void startDeletesReadyFile(boolean recycled) throws IOException {
    String ready = fill(recycled);
    MemoryDisk left = disk.afterPowerFailure(CrashOutcome.ALL_LOST);
    assertThat(left.list()).contains(ready);
    assertThat(recover(left)).isEqualTo(log.lastIndex());
    assertThat(left.list()).doesNotContain(ready);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void startTruncatesTornFirstBatch(boolean recycled) throws IOException {
    String name = fill(recycled);
    MemoryDisk left = beforeSync().afterPowerFailure(CrashOutcome.STRIPES);
    assertThat(recover(left)).isEqualTo(log.lastIndex() - 1);
    assertThat(CorruptionTest.segments(left)).endsWith(name);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void startDeletesFileWithFirstBatchButNoHeader(boolean recycled) throws IOException {
    String name = fill(recycled);
    MemoryDisk left = beforeSync().afterPowerFailure(DurabilityRulesTest.without(0));
    assertThat(recover(left)).isEqualTo(log.lastIndex() - 1);
    assertThat(left.afterPowerFailure(CrashOutcome.ALL_LOST).list()).doesNotContain(name);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lostHeaderIsCorruptionIfEndMarkOrLaterBatchRecordsIt(boolean sealed) throws IOException {
    String name = fill();
    write(1);
    if (sealed) {
      log.oldSegments().step();
    } else {
      write(1);
    }
    MemoryDisk left = disk.copy();
    CorruptionTest.unwrite(left.bytes(name), 0, Sectors.SECTOR_BYTES);
    assertRejected(left, name);
  }

  @Test
  void corruptHeaderIsRejectedWithoutEndMark() throws IOException {
    String name = fill();
    write(1);
    MemoryDisk left = disk.copy();
    left.bytes(name)[40] ^= 1;
    assertRejected(left, name);
  }

  @Test
  void startWritesMissingEndMark() throws IOException {
    String name = fill();
    write(1);
    MemoryDisk left = disk.afterPowerFailure(CrashOutcome.ALL_LOST);
    assertThat(recover(left)).isEqualTo(log.lastIndex());
    left.delete(name);
    assertRejected(left, name);
  }

  @Test
  void writerSealsBeforeNextRollIfBackgroundIsBehind() throws IOException {
    while (log.openSegmentId() < 4) {
      write(1);
    }
    assertThat(recover(disk.afterPowerFailure(CrashOutcome.ALL_LOST))).isEqualTo(log.lastIndex());
  }

  @Test
  void scrubSkipsSegmentUntilItIsSealed() throws IOException {
    fill();
    write(1);
    try (LogScrub scrub = log.scrub()) {
      assertThat(scrub.step(LogScrub.BUFFER_BYTES)).isZero();
      runBackground();
      assertThat(scrub.step(LogScrub.BUFFER_BYTES)).isEqualTo(SETTINGS.segmentBytes());
    }
  }

  @Test
  void failedSealFailsLog() throws IOException {
    fill();
    write(1);
    disk.listen(operation -> {
      if (operation instanceof Operation.Sync) {
        throw new IOException("input/output error");
      }
    });
    assertThatThrownBy(this::runBackground).hasMessage("input/output error");
    assertThat(log.oldSegments().hasWork()).isFalse();
    assertThatThrownBy(() -> write(1)).isInstanceOf(FailedLogException.class);
  }
}
