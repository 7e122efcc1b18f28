package dev.balsa.log.segments;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.Sectors;
import dev.balsa.log.faults.CrashOutcome;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.QuickTest;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * After a crash at any point of a run, the log opens with all acknowledged records and no invented
 * ones.
 */
@FaultsTest
@CampaignPart("engine")
public class CrashPointsTest {
  /**
   * The quick tier checks every 11th crash point. The stride is prime so that every outcome is
   * covered.
   */
  public static final int STRIDE = Effort.choose(11, 1, 1);

  public static final Bytes LARGE = Bytes.wrap(new byte[1700]);

  public static final List<CrashOutcome> FATES =
      List.of(
          CrashOutcome.ALL_LOST,
          CrashOutcome.ALL_KEPT,
          CrashOutcome.NAMES_LOST,
          CrashOutcome.BYTES_LOST,
          CrashOutcome.HEAD_LOST,
          CrashOutcome.END_LOST,
          CrashOutcome.STRIPES);

  private int crashPoints;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recoversFromKillAtEveryByteOfWrite(boolean snapshots) throws IOException {
    Workload workload = Workload.run(snapshots ? 4 : 1, 14, snapshots);
    MemoryDisk disk = new MemoryDisk();
    for (int i = 0; i < workload.operations.size(); i++) {
      Operation operation = workload.operations.get(i);
      int bytes = operation instanceof Operation.Write write ? write.bytes().length() : 0;
      boolean filling = bytes == 4096;
      for (int cut = 0; cut <= bytes; cut += filling ? 455 : 1) {
        MemoryDisk killed = disk.copy();
        if (bytes > 0 || cut > 0) {
          killed.redo(operation, cut);
        }
        recovers(workload, killed, i, "killed in " + operation + " after " + cut + " bytes");
      }
      disk.redo(operation);
    }
    recovers(workload, disk, workload.operations.size(), "after the run");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, -1, -2, -4})
  @QuickTest
  void recoversFromPowerFailureAtEveryOperation(long seed) throws IOException {
    Workload workload = Workload.run(seed, 25, seed < 0);
    MemoryDisk disk = new MemoryDisk();
    for (int i = 0; i <= workload.operations.size(); i++) {
      for (CrashOutcome fate : FATES) {
        recovers(workload, disk.afterPowerFailure(fate), i, "power failure before operation " + i);
      }
      for (int j = 0; j < 5; j++) {
        CrashOutcome fate = CrashOutcome.random(1000 * seed + 5L * i + j);
        recovers(workload, disk.afterPowerFailure(fate), i, "power failure before operation " + i);
      }
      if (i < workload.operations.size()) {
        disk.redo(workload.operations.get(i));
      }
    }
  }

  /**
   * After a power failure during recovery, the next recovery succeeds and the log accepts writes.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recoversFromPowerFailureDuringRecovery(boolean snapshots) throws IOException {
    Workload workload = Workload.run(snapshots ? 10 : 9, 20, snapshots);
    MemoryDisk disk = new MemoryDisk();
    for (int i = 0; i < workload.operations.size(); i++) {
      if (i % 7 == 0) {
        Recording first = new Recording(disk.afterPowerFailure(CrashOutcome.random(i)));
        try (SegmentedLog log = SegmentedLog.open(first.disk, Workload.SETTINGS)) {
          assertThat(workload.allowed(State.of(log), i)).isTrue();
        }
        MemoryDisk second = first.before;
        for (int j = 0; j < first.operations.size(); j++) {
          recovers(
              workload,
              second.afterPowerFailure(CrashOutcome.random(j)),
              i,
              "power failure in recovery, " + j);
          recovers(
              workload,
              second.afterPowerFailure(CrashOutcome.NAMES_LOST),
              i,
              "power failure in recovery, " + j);
          second.redo(first.operations.get(j));
        }
      }
      disk.redo(workload.operations.get(i));
    }
  }

  /** The same holds if the disk is too full for a copy, so that recovery writes in place. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recoversFromCrashDuringRecoveryOnFullDisk(boolean snapshots) throws IOException {
    Workload workload = Workload.run(snapshots ? 10 : 9, snapshots ? 20 : 12, snapshots);
    MemoryDisk disk = new MemoryDisk();
    for (int i = 0; i < workload.operations.size(); i++) {
      Operation operation = workload.operations.get(i);
      disk.redo(operation);
      if (operation instanceof Operation.Write write && disk.list().contains("reserve")) {
        for (CrashOutcome torn :
            List.of(CrashOutcome.END_LOST, CrashOutcome.STRIPES, CrashOutcome.HEAD_LOST)) {
          crashesDuringRecoveryOnFullDisk(workload, disk.afterPowerFailure(torn), i + 1);
        }
        // After a kill or a failed sync, recovery reads bytes that are not on the disk.
        crashesDuringRecoveryOnFullDisk(workload, disk.copy(), i + 1);
        MemoryDisk failedSync = disk.copy();
        failedSync.forgetUnsynced(write.file());
        recoversDespiteEviction(failedSync.copy());
        crashesDuringRecoveryOnFullDisk(workload, failedSync, i + 1);
      }
    }
  }

  /** The cache may drop the pages of a failed sync after recovery has read them. */
  private static void recoversDespiteEviction(MemoryDisk disk) throws IOException {
    MemoryDisk durable = disk.afterPowerFailure(CrashOutcome.BYTES_LOST);
    disk.listen(operation -> {
      if (operation instanceof Operation.Create create && SegmentHeader.isNew(create.name())) {
        disk.listen(later -> {});
        for (String name : disk.list()) {
          disk.put(name, durable.bytes(name));
        }
        throw new DiskFullException("no space left on device");
      }
    });
    try (SegmentedLog log = SegmentedLog.open(disk, Workload.SETTINGS)) {
      assertSurvivesPowerFailure(disk, State.of(log));
    }
  }

  private void crashesDuringRecoveryOnFullDisk(Workload workload, MemoryDisk disk, int at)
      throws IOException {
    MemoryDisk replayed = disk.copy();
    List<Operation> operations = new java.util.ArrayList<>();
    disk.listen(operation -> {
      if (operation instanceof Operation.Create) {
        throw new DiskFullException("no space left on device");
      } else if (operation.changes()) {
        operations.add(operation);
      }
    });
    try (SegmentedLog log = SegmentedLog.open(disk, Workload.SETTINGS)) {
      State state = State.of(log);
      assertThat(workload.allowed(state, at)).isTrue();
      assertSurvivesPowerFailure(disk, state);
      // Nothing that was erased may reappear after a later batch.
      disk.listen(operation -> {});
      HardState next = new HardState(state.hardState().term() + 1, HardState.NONE);
      log.append(next, List.of());
      log.sync();
      assertSurvivesPowerFailure(disk, state.with(next));
    }
    for (Operation operation : operations) {
      if (operation instanceof Operation.Write write) {
        recoversFromKillInEachSector(workload, replayed, write, at);
      }
      replayed.redo(operation);
      String when = "power failure in recovery, after " + operation;
      for (MemoryDisk cut : cuts(replayed)) {
        recovers(workload, cut, at, when);
      }
      recovers(workload, replayed.afterPowerFailure(CrashOutcome.random(crashPoints)), at, when);
    }
  }

  /** A kill can stop a write anywhere, even within a batch header or a stamp. */
  private void recoversFromKillInEachSector(
      Workload workload, MemoryDisk disk, Operation.Write write, int at) throws IOException {
    for (int sector = 0; sector < write.bytes().length(); sector += Sectors.SECTOR_BYTES) {
      if (!changesSector(disk, write, sector)) {
        continue;
      }
      for (int offset : List.of(BatchFrame.HEAD_BYTES / 2, Sectors.SECTOR_BYTES - 1)) {
        MemoryDisk killed = disk.copy();
        killed.redo(write, sector + offset);
        String when = "killed in recovery, in " + write + " after " + (sector + offset) + " bytes";
        recovers(workload, killed, at, when);
      }
    }
  }

  private static boolean changesSector(MemoryDisk disk, Operation.Write write, int sector)
      throws IOException {
    MemoryDisk before = disk.copy();
    MemoryDisk after = disk.copy();
    before.redo(write, sector);
    after.redo(write, sector + Sectors.SECTOR_BYTES);
    return disk.list().stream()
        .anyMatch(name -> !Arrays.equals(before.bytes(name), after.bytes(name)));
  }

  private static void assertSurvivesPowerFailure(MemoryDisk disk, State state) throws IOException {
    try (SegmentedLog log =
        SegmentedLog.open(disk.afterPowerFailure(CrashOutcome.ALL_LOST), Workload.SETTINGS)) {
      assertThat(State.of(log)).isEqualTo(state);
    }
  }

  private void recovers(Workload workload, MemoryDisk disk, int operation, String when)
      throws IOException {
    if (crashPoints++ % STRIDE != 0) {
      return;
    }
    State state;
    try (SegmentedLog log = SegmentedLog.open(disk, Workload.SETTINGS)) {
      state = State.of(log);
      assertThat(workload.allowed(state, operation))
          .as(() -> when + " left " + log.recovered())
          .isTrue();
      HardState next = new HardState(state.hardState().term() + 1, HardState.NONE);
      log.append(next, List.of());
      state = state.with(next);
      // Write enough to fill this segment and the next, so that both end marks are required.
      for (int i = 0; i < 4; i++) {
        Entry more = new Entry(log.lastIndex() + 1, next.term(), EntryKind.COMMAND, LARGE);
        log.append(null, List.of(more));
        state = state.with(more);
      }
      log.sync();
    } catch (CorruptLogException e) {
      throw new AssertionError(when, e);
    }
    // Recovered records, and those acknowledged since, are durable (rule D6).
    MemoryDisk cut = disk.afterPowerFailure(CrashOutcome.ALL_LOST);
    try (SegmentedLog log = SegmentedLog.open(cut, Workload.SETTINGS)) {
      assertThat(State.of(log)).as(when).isEqualTo(state);
    }
  }

  /** Returns the disk after each predefined power failure outcome. */
  static List<MemoryDisk> cuts(MemoryDisk disk) {
    return FATES.stream().map(disk::afterPowerFailure).toList();
  }

  private static final class Recording {
    private final MemoryDisk disk;
    private final MemoryDisk before;
    private final List<Operation> operations = new java.util.ArrayList<>();

    private Recording(MemoryDisk disk) {
      this.disk = disk;
      this.before = disk.copy();
      disk.listen(operation -> {
        if (operation.changes()) {
          operations.add(operation);
        }
      });
    }
  }
}
