package dev.balsa.log.directory;

import static dev.balsa.core.ClusterLevel.FIRST;
import static dev.balsa.core.ClusterLevel.TEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.LogSettings;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.faults.CrashOutcome;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryLevelTest {
  private static final LogSettings SMALL = LogSettings.DEFAULT.withSizes(1 << 16, 1 << 12);
  private static final Configuration MEMBERS = new Configuration(List.of(1L));
  private static final Bootstrap BOOTSTRAP = Bootstrap.of(1, MEMBERS.voters());

  @TempDir Path path;

  @Test
  void newerBuildWritesWhatTheOlderOneReadsUntilTheLevelIsRaised() throws IOException {
    try (DataDirectory directory = open(TEST);
        SegmentedLog log = directory.openLog(SMALL)) {
      // A raise that is not committed may still be truncated.
      log.append(new HardState(1, 1), List.of(Entry.of(1, 1, MEMBERS.withLevel(TEST))));
      log.sync();
    }
    try (DataDirectory directory = open(FIRST);
        SegmentedLog log = directory.openLog(SMALL)) {
      assertThat(directory.level()).isEqualTo(FIRST);
      assertThat(log.lastIndex()).isEqualTo(1);
    }
  }

  @Test
  void olderBuildRejectsRaisedDirectoryAndChangesNothing() throws IOException {
    try (DataDirectory directory = open(TEST)) {
      directory.openLog(SMALL).close();
      directory.raiseLevel(TEST);
    }
    assertRejectedByOlderBuild("identity.a");
  }

  @Test
  void olderBuildRejectsSnapshotOfHigherLevel() throws IOException {
    try (DataDirectory directory = open(TEST);
        SegmentedLog log = directory.openLog(SMALL)) {
      log.append(new HardState(1, 1), List.of(new Entry(1, 1, EntryKind.NO_OP, Bytes.EMPTY)));
      log.sync();
      SnapshotMeta meta = new SnapshotMeta(1, 1, MEMBERS.withLevel(TEST));
      try (SnapshotWriter writer = log.snapshots().create(meta)) {
        writer.commit();
      }
    }
    assertRejectedByOlderBuild(".snap");
  }

  @Test
  void levelSurvivesOtherChangesAndNeverDecreases() throws IOException {
    try (DataDirectory directory = open(TEST)) {
      directory.raiseLevel(TEST);
      directory.raiseLevel(FIRST);
      directory.storeKnownPeers(List.of(new KnownPeer(2, 2, 2, 2)));
      directory.recover(1, MEMBERS.voters());
      assertThat(directory.level()).isEqualTo(TEST);
    }
    try (DataDirectory directory = open(TEST)) {
      assertThat(directory.level()).isEqualTo(TEST);
    }
  }

  @Test
  void buildDoesNotRecordLevelAboveItsOwn() throws IOException {
    try (DataDirectory directory = open(FIRST)) {
      assertThatThrownBy(() -> directory.raiseLevel(TEST))
          .isInstanceOf(UnsupportedFormatException.class);
    }
    open(FIRST).close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"identity.a", "identity.b"})
  void olderBuildDoesNotFallBackIfOneSlotIsLost(String slot) throws IOException {
    MemoryDisk disk = new MemoryDisk();
    open(disk, TEST).raiseLevel(TEST);
    MemoryDisk after = disk.afterPowerFailure(CrashOutcome.ALL_LOST);
    after.bytes(slot)[0] ^= 1;
    assertThatThrownBy(() -> open(after, FIRST)).hasMessageContaining("cluster level 127");
    assertThat(open(after, TEST).level()).isEqualTo(TEST);
  }

  @Test
  void buildsAgreeOnTheLevelAfterCrashDuringRaise() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    IdentityFile file = open(disk, TEST);
    MemoryDisk replayed = disk.copy();
    List<Operation> operations = new ArrayList<>();
    disk.listen(operations::add);
    file.raiseLevel(TEST);
    for (Operation operation : operations.stream().filter(Operation::changes).toList()) {
      replayed.redo(operation);
      for (int seed = 0; seed < 8; seed++) {
        MemoryDisk after = replayed.afterPowerFailure(CrashOutcome.random(seed));
        MemoryDisk older = after.copy();
        if (open(after, TEST).level() == FIRST) {
          open(older, FIRST);
          continue;
        }
        assertThatThrownBy(() -> open(older, FIRST)).hasMessageContaining("cluster level 127");
        for (String slot : List.of("identity.a", "identity.b")) {
          assertThat(after.bytes(slot)[15]).as("the level after a restart").isEqualTo((byte) TEST);
        }
      }
    }
  }

  private void assertRejectedByOlderBuild(String file) throws IOException {
    Map<Path, Bytes> before = contents();
    assertThatThrownBy(() -> open(FIRST))
        .hasCauseInstanceOf(UnsupportedFormatException.class)
        .hasMessageContaining(
            file + " is at cluster level 127, but this build supports levels up to 1")
        .hasMessageContaining("Run a newer version")
        .hasMessageContaining("restore a backup");
    assertThatThrownBy(() -> StoredMember.at(path, FIRST))
        .hasCauseInstanceOf(UnsupportedFormatException.class);
    assertThatThrownBy(() -> DirectorySummary.at(path, 1, 1, FIRST))
        .isInstanceOf(UnsupportedFormatException.class);
    assertThat(contents()).isEqualTo(before);
    open(TEST).close();
  }

  private Map<Path, Bytes> contents() throws IOException {
    Map<Path, Bytes> contents = new TreeMap<>();
    try (Stream<Path> files = Files.list(path)) {
      for (Path file : files.toList()) {
        contents.put(file, Bytes.wrap(Files.readAllBytes(file)));
      }
    }
    return contents;
  }

  private DataDirectory open(int highestLevel) throws IOException {
    return DataDirectory.open(path, 1, 1, BOOTSTRAP, highestLevel);
  }

  private IdentityFile open(MemoryDisk disk, int highestLevel) throws IOException {
    return IdentityFile.open(disk, path, 1, 1, BOOTSTRAP, highestLevel, false, () -> 3);
  }
}
