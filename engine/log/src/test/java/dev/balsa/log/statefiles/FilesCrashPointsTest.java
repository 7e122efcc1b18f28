package dev.balsa.log.statefiles;

import static dev.balsa.log.segments.SnapshotsTest.content;
import static dev.balsa.log.segments.SnapshotsTest.meta;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.log.CorruptLogException;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.faults.CrashOutcome;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import dev.balsa.log.segments.CrashPointsTest;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotReader;
import dev.balsa.log.snapshots.SnapshotWriter;
import dev.balsa.log.snapshots.Snapshots;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Rules F1 to F6: after a failure at any point, the newest snapshot has all of its files. */
@CampaignPart("engine")
class FilesCrashPointsTest {
  private static final LogSettings SETTINGS = LogSettings.DEFAULT.withSizes(4096, 1000);

  /** The index and files of the newest snapshot before the first step and after each. */
  private static final List<String> STATES =
      List.of("none", "1 []", "1 [a]", "2 [a, b]", "2 [c]", "3 [c, d]", "3 []", "4 [e]", "5 []");

  private final MemoryDisk disk = new MemoryDisk();
  private int stepsDone;

  private void step(Snapshots snapshots) throws IOException {
    switch (stepsDone) {
      case 0 -> plain(snapshots, 1);
      case 1 -> spill(snapshots, 1, "a");
      case 2 -> spill(snapshots, 2, "b");
      case 3 -> merge(snapshots, "c");
      case 4 -> spill(snapshots, 3, "d");
      case 5 -> plain(snapshots, 3);
      case 6 -> spill(snapshots, 4, "e");
      default -> plain(snapshots, 5);
    }
    stepsDone++;
    while (snapshots.files().directory().deleteUnused(0, 0)) {}
  }

  private static void plain(Snapshots snapshots, long index) throws IOException {
    try (SnapshotWriter writer = snapshots.create(meta(index, 1))) {
      writer.write("plain".getBytes(US_ASCII));
      writer.commit();
    }
  }

  private static List<ListedFile> write(FileDrafts drafts, String name) throws IOException {
    try (OutputStream out = drafts.create(name)) {
      out.write(content(name.charAt(0), 1500));
    }
    return drafts.finish();
  }

  private static void spill(Snapshots snapshots, long index, String name) throws IOException {
    try (FileDrafts drafts = snapshots.files().newFiles(false)) {
      FileList list = snapshots.files().list().replace(List.of(), write(drafts, name));
      try (SnapshotWriter writer = snapshots.create(meta(index, 1), false, list)) {
        writer.write("files".getBytes(US_ASCII));
        writer.commit();
      }
    }
  }

  private static void merge(Snapshots snapshots, String name) throws IOException {
    try (FileDrafts drafts = snapshots.files().newFiles(false)) {
      snapshots.files().replace(snapshots.files().list(), new FileList(write(drafts, name)));
    }
  }

  /** Restarts, checks the contents and that nothing else is left, and describes the snapshot. */
  private static String recover(MemoryDisk left) throws IOException {
    try (SegmentedLog log = SegmentedLog.open(left, SETTINGS)) {
      FileList list = log.snapshots().files().list();
      assertThat(left.list())
          .filteredOn(ListedFile::isStateFile)
          .isEqualTo(list.files().stream().map(ListedFile::fileName).toList());
      assertThat(left.list()).filteredOn(FileList::isList).hasSize(list.files().isEmpty() ? 0 : 1);
      if (log.snapshots().newest() == null) {
        return "none";
      }
      try (SnapshotReader reader = log.snapshots().openNewest()) {
        assertThat(reader.content()).hasContent(list.files().isEmpty() ? "plain" : "files");
        for (ListedFile file : reader.files().list().files()) {
          assertThat(left.bytes(file.fileName())).isEqualTo(content(file.name().charAt(0), 1500));
        }
        return reader.meta().index() + " " + reader.files().files().names();
      }
    }
  }

  private void assertRecovers(MemoryDisk left) throws IOException {
    assertThat(recover(left))
        .isIn(STATES.subList(stepsDone, Math.min(stepsDone + 2, STATES.size())));
  }

  private void assertSurvivesAnyCrash() throws IOException {
    for (CrashOutcome fate : CrashPointsTest.FATES.subList(0, 4)) {
      assertRecovers(disk.afterPowerFailure(fate));
    }
    MemoryDisk killed = disk.copy();
    assertRecovers(killed);
    assertRecovers(killed.afterPowerFailure(CrashOutcome.ALL_LOST));
  }

  @Test
  @FaultsTest
  void recoversFromACrashBeforeEveryOperation() throws IOException {
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      disk.listen(operation -> {
        if (operation.changes()) {
          assertSurvivesAnyCrash();
        }
      });
      while (stepsDone < STATES.size() - 1) {
        step(log.snapshots());
        assertThat(recover(disk.afterPowerFailure(CrashOutcome.ALL_LOST)))
            .isEqualTo(STATES.get(stepsDone));
      }
    }
    assertThat(disk.list()).noneMatch(FileList::isList).noneMatch(ListedFile::isStateFile);
  }

  @Test
  void aFullDiskAtEveryAllocationLeavesNothingBehind() throws IOException {
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      AtomicInteger allowed = new AtomicInteger();
      disk.listen(operation -> {
        boolean allocates =
            operation instanceof Operation.Create || operation instanceof Operation.Write;
        if (allocates && allowed.decrementAndGet() < 0) {
          throw new DiskFullException("full");
        }
      });
      int failures = 0;
      for (int allocations = 0; stepsDone < STATES.size() - 1; allocations++) {
        List<String> before = snapshotFiles();
        allowed.set(allocations);
        try {
          step(log.snapshots());
          allocations = -1;
        } catch (DiskFullException full) {
          failures++;
          assertThat(snapshotFiles()).isEqualTo(before);
        }
        assertThat(recover(disk.copy())).isEqualTo(STATES.get(stepsDone));
      }
      assertThat(failures).isGreaterThan(40);
    }
  }

  private List<String> snapshotFiles() throws IOException {
    return disk.list().stream().filter(name -> name.matches("snapshot-.*|.*\\.state")).toList();
  }

  @Test
  void keepsTheFilesOfAListThatMayBeDurable() throws IOException {
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      while (stepsDone < 3) {
        step(log.snapshots());
      }
      List<Operation> renames = new ArrayList<>();
      disk.listen(operation -> {
        if (operation instanceof Operation.Rename) {
          renames.add(operation);
        } else if (operation instanceof Operation.SyncNames && !renames.isEmpty()) {
          throw new IOException("failed");
        }
      });
      assertThatThrownBy(() -> step(log.snapshots())).hasMessage("failed");
      assertThat(log.snapshots().files().directory().deleteUnused(0, 0)).isFalse();
      assertSurvivesAnyCrash();
    }
  }

  @Test
  void aReaderKeepsTheFilesOfAReplacedList() throws IOException {
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      while (stepsDone < 3) {
        step(log.snapshots());
      }
      try (SnapshotReader reader = log.snapshots().openNewest()) {
        step(log.snapshots());
        assertThat(reader.files().list().names()).containsExactly("a", "b");
        assertThat(disk.list()).contains("a.state", "b.state", "c.state");
      }
      step(log.snapshots());
      assertThat(disk.list()).doesNotContain("a.state", "b.state");
    }
  }

  @Test
  void aCorruptListIsACorruptSnapshot() throws IOException {
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      spill(log.snapshots(), 2, "a");
    }
    // This start makes the log depend on the snapshot.
    assertThat(recover(disk)).isEqualTo("2 [a]");
    disk.bytes(FileList.fileName(meta(2, 1)))[30] ^= 1;
    assertThatThrownBy(() -> recover(disk))
        .isInstanceOf(CorruptLogException.class)
        .hasMessageContaining(FileList.fileName(meta(2, 1)));
    assertThat(disk.list()).contains("a.state");
  }
}
