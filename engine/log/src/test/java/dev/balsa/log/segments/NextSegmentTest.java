package dev.balsa.log.segments;

import static dev.balsa.log.segments.SegmentedLogTest.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.FailedLogException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import dev.balsa.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests segment preallocation by a background thread. */
class NextSegmentTest {
  private static final LogSettings SETTINGS = Workload.SETTINGS;

  private final MemoryDisk disk = new MemoryDisk();
  private long written;

  private SegmentedLog open() throws IOException {
    SegmentedLog log = SegmentedLog.open(disk, SETTINGS);
    log.append(new HardState(1, 1), List.of());
    return log;
  }

  private void write(SegmentedLog log) throws IOException {
    log.append(null, List.of(command(++written, 1, "x".repeat(900))));
    log.sync();
  }

  @Test
  void logWritesOnlyHeaderIntoPreallocatedSegment() throws IOException {
    try (SegmentedLog log = open()) {
      NextSegment next = log.nextSegment();
      log.delegate(() -> {});
      assertThat(next.needsPreallocation()).isFalse();
      write(log);
      assertThat(next.needsPreallocation()).isTrue();
      assertThat(next.preallocateChunk()).isTrue();
      assertThat(next.needsPreallocation()).isFalse();
      assertThat(next.preallocateChunk()).isFalse();
      List<Integer> writes = new ArrayList<>();
      disk.listen(operation -> {
        if (operation instanceof Operation.Write write) {
          writes.add(write.bytes().length());
        }
      });
      while (log.openSegmentId() == 1) {
        write(log);
      }
      assertThat(writes).contains(Sectors.SECTOR_BYTES).allMatch(bytes -> bytes < 1500);
      assertThat(next.needsPreallocation()).as("the one after it").isTrue();
    }
  }

  /** Rule D5: the new segment's contents are unknown after the error, so it is never used. */
  @Test
  void preallocationErrorFailsLog() throws IOException {
    try (SegmentedLog log = open()) {
      NextSegment next = log.nextSegment();
      log.delegate(() -> {});
      write(log);
      disk.listen(operation -> {
        if (operation instanceof Operation.Sync sync) {
          disk.forgetUnsynced(sync.file());
          throw new IOException("input/output error");
        }
      });
      assertThatThrownBy(next::preallocateChunk).hasMessage("input/output error");
      disk.listen(operation -> {});
      assertThat(next.needsPreallocation()).isFalse();
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 5; i++) {
                  write(log);
                }
              })
          .isInstanceOf(FailedLogException.class)
          .hasMessageContaining("input/output error");
    }
  }

  @Test
  void logReportsFullDiskAndRetries() throws IOException {
    try (SegmentedLog log = open()) {
      NextSegment next = log.nextSegment();
      log.delegate(() -> {});
      write(log);
      disk.listen(operation -> {
        if (operation instanceof Operation.Create) {
          throw new DiskFullException("no space left");
        }
      });
      assertThat(log.isFull()).isFalse();
      assertThat(next.preallocateChunk()).isTrue();
      assertThat(next.needsPreallocation()).isFalse();
      assertThat(log.isFull()).isTrue();
      assertThat(log.tryAllocate()).isFalse();
      disk.listen(operation -> {});
      assertThat(log.tryAllocate()).isTrue();
      assertThat(log.isFull()).isFalse();
      write(log);
    }
  }

  /** Monitors are unfair: the releasing thread can reacquire one repeatedly and starve a waiter. */
  @Test
  void logWaitsForAtMostOneChunk() throws Exception {
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS.withSizes(12 << 20, 1800))) {
      log.append(new HardState(1, 1), List.of());
      NextSegment next = log.nextSegment();
      log.delegate(() -> {});
      while (!next.needsPreallocation()) {
        write(log);
      }
      AtomicInteger pieces = new AtomicInteger();
      CountDownLatch begun = new CountDownLatch(1);
      Thread writer = Thread.currentThread();
      AtomicBoolean finishing = new AtomicBoolean();
      disk.listen(operation -> {
        if (operation instanceof Operation.Sync) {
          if (pieces.incrementAndGet() == 1) {
            begun.countDown();
            Await.until(
                "the writer waits for the monitor",
                () -> finishing.get() && writer.getState() == Thread.State.BLOCKED);
          }
        }
      });
      CompletableFuture<Void> making =
          CompletableFuture.runAsync(() -> {
            try {
              while (next.preallocateChunk()) {}
            } catch (IOException e) {
              throw new AssertionError(e);
            }
          });
      begun.await();
      finishing.set(true);
      next.finish(2);
      assertThat(pieces).as("two chunks and the writer's own sync").hasValueLessThanOrEqualTo(3);
      making.get();
      disk.listen(operation -> {});
    }
  }

  /** Uses a real disk and two uncoordinated threads. */
  @Test
  void concurrentPreallocationLosesNothing(@TempDir Path directory) throws Exception {
    LogSettings settings = SETTINGS.withSizes(1 << 14, 1800);
    List<Entry> entries = new ArrayList<>();
    try (SegmentedLog log = SegmentedLog.open(FileDisk.at(directory), settings)) {
      NextSegment next = log.nextSegment();
      log.delegate(() -> {});
      log.append(new HardState(1, 1), List.of());
      CompletableFuture<Void> writing =
          CompletableFuture.runAsync(() -> {
            try {
              for (int i = 1; i <= 1000; i++) {
                entries.add(command(i, 1, "x".repeat(i % 1500)));
                log.append(null, List.of(entries.getLast()));
                log.sync();
              }
            } catch (IOException e) {
              throw new AssertionError(e);
            }
          });
      while (!writing.isDone()) {
        log.oldSegments().step();
        next.preallocateChunk();
      }
      writing.get();
    }
    try (SegmentedLog log = SegmentedLog.open(FileDisk.at(directory), settings)) {
      assertThat(SegmentedLogTest.readAll(log)).isEqualTo(entries);
    }
  }
}
