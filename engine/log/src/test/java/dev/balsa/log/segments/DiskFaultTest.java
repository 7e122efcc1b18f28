package dev.balsa.log.segments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.FailedLogException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import dev.balsa.log.faults.CrashOutcome;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import dev.balsa.testing.FaultsTest;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Injects a disk error at each operation of a run in turn. */
@FaultsTest
class DiskFaultTest {
  private static final int SYNCS = 14;

  /** How much of a failing operation takes effect. */
  enum Done {
    NOTHING,
    HALF,
    ALL
  }

  /**
   * Rule D5: after an error, nothing is falsely acknowledged, writes are rejected, and a restart
   * loses nothing.
   */
  @ParameterizedTest
  @EnumSource
  void errorAtAnyOperationFailsLogWithoutDataLoss(Done done) throws IOException {
    injectErrorAtEveryOperation(done, 7, false);
  }

  /** Injects the errors while snapshots are written and received and segments are deleted. */
  @ParameterizedTest
  @EnumSource
  void errorAtAnyOperationLosesNoSnapshot(Done done) throws IOException {
    injectErrorAtEveryOperation(done, 3, true);
  }

  @ParameterizedTest
  @EnumSource
  void errorInBackgroundWorkLosesNothing(Done done) throws IOException {
    injectErrorAtEveryOperation(done, 4, true);
  }

  private static void injectErrorAtEveryOperation(Done done, long seed, boolean snapshots)
      throws IOException {
    int failures = 0;
    for (int at = 0; ; at++) {
      Workload workload = Workload.on(seed, snapshots);
      Failing failing = new Failing(workload.disk, at, done);
      workload.disk.listen(failing);
      try (SegmentedLog log = SegmentedLog.open(workload.disk, Workload.SETTINGS)) {
        for (int i = 0; i < SYNCS; i++) {
          workload.step(log);
        }
      } catch (IOException e) {
        assertThat(e).as("operation %d", at).hasMessageEndingWith("input/output error");
      }
      if (!failing.failed) {
        break;
      }
      failures++;
      workload.disk.listen(operation -> {});
      assertRecovers(workload, workload.disk.copy(), "restart after operation " + at);
      assertRecovers(
          workload,
          workload.disk.afterPowerFailure(CrashOutcome.ALL_LOST),
          "power failure after " + at);
      assertRecovers(
          workload,
          workload.disk.afterPowerFailure(CrashOutcome.STRIPES),
          "power failure after " + at);
    }
    assertThat(failures).isGreaterThan(60);
  }

  @Test
  void failedLogRejectsCallsWithoutDiskAccess() throws IOException {
    Workload workload = Workload.on(7, false);
    try (SegmentedLog log = SegmentedLog.open(workload.disk, Workload.SETTINGS)) {
      workload.step(log);
      workload.disk.listen(operation -> {
        if (operation instanceof Operation.Sync) {
          throw new IOException("input/output error");
        }
      });
      assertThatThrownBy(() -> workload.step(log)).hasMessageEndingWith("input/output error");
      // On most systems, a retried sync would succeed without making the data durable.
      workload.disk.listen(operation -> {
        throw new AssertionError(operation.toString());
      });
      assertStopped(log::sync);
      assertStopped(() -> log.append(null, List.of()));
      assertStopped(() -> log.read(1, 100));
    }
  }

  @Test
  void readErrorDoesNotFailLog() throws IOException {
    Workload workload = Workload.on(7, false);
    try (SegmentedLog log = SegmentedLog.open(workload.disk, Workload.SETTINGS)) {
      for (int i = 0; i < SYNCS; i++) {
        workload.step(log);
      }
      workload.disk.listen(operation -> {
        if (operation instanceof Operation.Read) {
          throw new IOException("input/output error");
        }
      });
      assertThatThrownBy(() -> log.read(1, 100)).hasMessageEndingWith("input/output error");
      workload.disk.listen(operation -> {});
      workload.step(log);
      assertThat(log.read(1, 100)).isNotEmpty();
    }
  }

  @Test
  void readReportsFileOffsetAndIndexOfCorruption() throws IOException {
    Workload workload = Workload.on(7, false);
    try (SegmentedLog log = SegmentedLog.open(workload.disk, Workload.SETTINGS)) {
      for (int i = 0; i < SYNCS; i++) {
        workload.step(log);
      }
      byte[] bytes = workload.disk.bytes("0000000001.segment");
      int first =
          Sectors.position(SegmentHeader.BYTES + BatchFrame.HEAD_BYTES + LogRecord.HEAD_BYTES);
      bytes[first + 20] ^= 4;
      assertThatThrownBy(() -> log.read(1, 100_000))
          .isInstanceOfSatisfying(
              CorruptLogException.class,
              e -> {
                assertThat(e.file()).isEqualTo("0000000001.segment");
                assertThat(e.index()).isEqualTo(1);
                assertThat(e.offset()).isEqualTo(first);
              });
    }
  }

  /**
   * A full disk gives a clear error and loses nothing, and the log continues once space is
   * available.
   */
  @Test
  void recoversFromFullDiskAtAnyOperation() throws IOException {
    int rejected = 0;
    for (int at = 0; at < 400; at++) {
      Workload workload = Workload.on(11, false);
      Full full = new Full(at);
      workload.disk.listen(full);
      SegmentedLog log;
      try {
        log = SegmentedLog.open(workload.disk, Workload.SETTINGS);
      } catch (DiskFullException e) {
        rejected++;
        workload.disk.listen(operation -> {});
        assertRecovers(workload, workload.disk.copy(), "restart after " + at);
        continue;
      }
      for (int i = 0; i < SYNCS; i++) {
        try {
          workload.step(log);
        } catch (DiskFullException e) {
          rejected++;
          assertThat(e).hasMessageContaining("Free some disk space");
          assertThat(workload.allowed(State.of(log).entries())).isTrue();
          assertRecovers(workload, workload.disk.copy(), "restart after " + at);
          assertThatThrownBy(log::sync).isInstanceOf(DiskFullException.class);
          full.freed = true;
          log.sync();
          assertThat(State.of(log).entries()).isEqualTo(workload.states.getLast().entries());
        }
      }
      log.close();
      assertRecovers(workload, workload.disk.copy(), "restart after " + at);
    }
    assertThat(rejected).isGreaterThan(10);
  }

  private static void assertStopped(org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(FailedLogException.class)
        .hasMessageContaining("input/output error")
        .hasMessageContaining("restart");
  }

  private static void assertRecovers(Workload workload, MemoryDisk disk, String when)
      throws IOException {
    State state;
    try (SegmentedLog log = SegmentedLog.open(disk, Workload.SETTINGS)) {
      state = State.of(log);
      assertThat(workload.allowed(state)).as(when).isTrue();
    }
    // Recovered data survives an immediate power failure, whatever the failed sync left in the
    // cache (rule D6).
    try (SegmentedLog log =
        SegmentedLog.open(disk.afterPowerFailure(CrashOutcome.ALL_LOST), Workload.SETTINGS)) {
      assertThat(State.of(log)).as(when).isEqualTo(state);
    }
  }

  private static final class Failing implements MemoryDisk.Listener {
    private final MemoryDisk disk;
    private final int at;
    private final Done done;
    private int count;
    private boolean failed;

    private Failing(MemoryDisk disk, int at, Done done) {
      this.disk = disk;
      this.at = at;
      this.done = done;
    }

    @Override
    public void before(Operation operation) throws IOException {
      if (count++ != at) {
        return;
      }
      failed = true;
      if (operation instanceof Operation.Write write && done != Done.NOTHING) {
        int length = write.bytes().length();
        disk.redo(operation, done == Done.ALL ? length : length / 2);
      } else if (operation instanceof Operation.Sync sync) {
        // The bytes stay readable, whether or not they reached the disk.
        if (done == Done.ALL) {
          disk.redo(operation);
        } else {
          disk.forgetUnsynced(sync.file());
        }
      } else if (operation.changes() && done == Done.ALL) {
        disk.redo(operation);
      }
      throw new IOException("input/output error");
    }
  }

  /** Fails file creation and growth from a given operation until space is freed. */
  private static final class Full implements MemoryDisk.Listener {
    private final int from;
    private final Map<Integer, Long> sizes = new HashMap<>();
    private int count;
    private boolean freed;

    private Full(int from) {
      this.from = from;
    }

    @Override
    public void before(Operation operation) throws IOException {
      boolean full = count++ >= from && !freed;
      if (operation instanceof Operation.Create && full) {
        throw new DiskFullException("no space left on device");
      }
      if (operation instanceof Operation.Write write) {
        long end = write.position() + write.bytes().length();
        if (end > sizes.getOrDefault(write.file(), 0L)) {
          if (full) {
            throw new DiskFullException("no space left on device");
          }
          sizes.put(write.file(), end);
        }
      }
    }
  }

  @Test
  void enforcesMaximumEntrySize() throws IOException {
    LogSettings settings = Workload.SETTINGS.withSizes(4096, LogSettings.recordBytesLimit(4096));
    MemoryDisk disk = new MemoryDisk();
    Entry greatest = entry(1, settings.recordBytesMax());
    try (SegmentedLog log = SegmentedLog.open(disk, settings)) {
      log.append(new HardState(1, 0), List.of(greatest));
      log.sync();
      assertThatThrownBy(() -> log.append(null, List.of(entry(2, settings.recordBytesMax() + 1))))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("2961 bytes, which exceeds the limit of 2960");
      assertThat(log.read(1, 1)).containsExactly(greatest);
    }
    try (SegmentedLog log = SegmentedLog.open(disk, settings)) {
      assertThat(log.read(1, 1)).containsExactly(greatest);
    }
  }

  private static Entry entry(long index, int length) {
    return new Entry(index, 1, EntryKind.COMMAND, Bytes.wrap(new byte[length]));
  }
}
