package dev.balsa.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.balsa.core.HardState;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.DataDirectoryException;
import dev.balsa.log.directory.DataDirectoryException.Problem;
import dev.balsa.log.disk.CachedFreeSpace;
import dev.balsa.log.segments.SegmentHeader;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.segments.Workload;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.files.CrashPoints;
import dev.balsa.testing.files.CrashPoints.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the logs of many groups in one data directory. */
class GroupLogsTest {
  @TempDir Path temporary;

  private GroupLogs open() throws IOException {
    return open(temporary);
  }

  private static GroupLogs open(Path directory) throws IOException {
    // The crash points keep a copy of the journal's segment for each step, so it must be small.
    return new GroupLogs(
        DataDirectory.open(directory, 0xc1, 3, Bootstrap.JOINING), Workload.SETTINGS);
  }

  private void write(int group, long term) throws IOException {
    write(temporary, group, term);
  }

  private static void write(Path directory, int group, long term) throws IOException {
    try (GroupLogs data = open(directory);
        SegmentedLog log = data.openLog(group, Workload.SETTINGS)) {
      log.append(new HardState(term, 2), List.of());
      log.sync();
    }
  }

  private long term(int group) throws IOException {
    return term(temporary, group);
  }

  private static long term(Path directory, int group) throws IOException {
    try (GroupLogs data = open(directory);
        SegmentedLog log = data.openLog(group, Workload.SETTINGS)) {
      return log.recovered().hardState().term();
    }
  }

  private Path directory(int group) {
    return temporary.resolve("groups").resolve(Integer.toString(group));
  }

  private static void empty(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
  }

  @Test
  @FaultsTest
  void creationOfGroupCanBeInterruptedAtAnyStep() throws IOException {
    CrashPoints.check(
        root -> {},
        root -> write(root, 7, 1),
        root -> term(root, 7) == 1 ? Result.IN_USE : Result.ABSENT);
  }

  @Test
  void eachGroupHasSeparateLog() throws IOException {
    for (int group = 0; group < 5; group++) {
      write(group, 10 + group);
    }
    for (int group = 0; group < 5; group++) {
      assertThat(term(group)).isEqualTo(10 + group);
    }
  }

  @Test
  void opensSeveralLogsConcurrently() throws IOException {
    try (GroupLogs data = open();
        SegmentedLog one = data.openLog(1, Workload.SETTINGS);
        SegmentedLog two = data.openLog(2, Workload.SETTINGS)) {
      one.append(new HardState(7, 1), List.of());
      two.append(new HardState(8, 1), List.of());
      one.sync();
      two.sync();
    }
    assertThat(List.of(term(1), term(2))).containsExactly(7L, 8L);
  }

  @Test
  void rejectsOpeningLogTwice() throws IOException {
    try (GroupLogs data = open()) {
      SegmentedLog log = data.openLog(1, Workload.SETTINGS);
      assertThatThrownBy(() -> data.openLog(1, Workload.SETTINGS))
          .hasMessage("the log of group 1 is already open");
      log.close();
      data.openLog(1, Workload.SETTINGS).close();
    }
  }

  /** Rule D4: a member that has voted must never restart at term 0 in any group. */
  @Test
  void rejectsOnlyGroupWithMissingLog() throws IOException {
    write(1, 19);
    write(2, 20);
    empty(directory(1));
    try (GroupLogs data = open()) {
      DataDirectoryException rejection =
          catchThrowableOfType(
              DataDirectoryException.class, () -> data.openLog(1, Workload.SETTINGS));
      assertThat(rejection.problem()).isEqualTo(new Problem.LogMissing());
      assertThat(rejection).hasMessageContaining("groups/1").hasMessageContaining("lost its log");
    }
    assertThat(term(2)).isEqualTo(20);
    empty(directory(2));
    Files.delete(directory(1));
    Files.delete(directory(2));
    Files.delete(temporary.resolve("groups"));
    assertThatThrownBy(() -> term(2)).isInstanceOf(DataDirectoryException.class);
  }

  /** Simulates a power failure that loses the segment's unsynced writes. */
  @Test
  void replaysWritesFromJournal() throws IOException {
    write(1, 19);
    Path segment = directory(1).resolve(SegmentHeader.fileName(1));
    byte[] before = Files.readAllBytes(segment);
    write(1, 20);
    byte[] recovered = Files.readAllBytes(segment);
    assertThat(recovered).isNotEqualTo(before);
    Files.write(segment, before);
    assertThat(term(1)).isEqualTo(20);
  }

  /** Otherwise a group could lose a vote if its directory were missing during one startup. */
  @Test
  void permanentlyRejectsGroupMissingDuringReplay() throws IOException {
    write(2, 20);
    write(1, 19);
    Files.move(directory(1), temporary.resolve("aside"));
    assertThat(term(2)).isEqualTo(20);
    Files.move(temporary.resolve("aside"), directory(1));
    for (int start = 0; start < 2; start++) {
      assertThatThrownBy(() -> term(1))
          .isInstanceOf(CorruptLogException.class)
          .hasMessageContaining("groups/1")
          .hasMessageContaining("its writes in the journal were lost");
    }
    assertThat(term(2)).isEqualTo(20);
  }

  @Test
  void rejectsDirectoryWithMissingJournal() throws IOException {
    write(1, 19);
    empty(temporary.resolve("journal"));
    assertThatThrownBy(() -> term(1))
        .isInstanceOf(DataDirectoryException.class)
        .hasMessageContaining("journal")
        .hasMessageContaining("lost its log");
  }

  @Test
  void rejectsLogOfAnotherGroup() throws IOException {
    write(1, 19);
    write(2, 20);
    Files.move(directory(1), temporary.resolve("aside"));
    Files.move(directory(2), directory(1));
    assertThatThrownBy(() -> term(1))
        .isInstanceOf(CorruptLogException.class)
        .hasMessageContaining("it belongs to group 2, not 1");
  }

  @Test
  void cachesFreeSpaceAcrossGroups() throws IOException {
    AtomicInteger looks = new AtomicInteger();
    CachedFreeSpace volume = new CachedFreeSpace(() -> 1_000 + looks.incrementAndGet());
    assertThat(volume.freeBytes()).isEqualTo(1_001);
    for (int i = 0; i < 1_000; i++) {
      volume.freeBytes();
    }
    // The cache refreshes more often only if this test takes seconds.
    assertThat(looks.get()).isLessThan(100);
    try (GroupLogs data = open();
        SegmentedLog log = data.openLog(1, Workload.SETTINGS)) {
      assertThat(log.snapshots().freeBytes()).isPositive();
    }
  }
}
