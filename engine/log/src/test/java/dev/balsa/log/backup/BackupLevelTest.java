package dev.balsa.log.backup;

import static dev.balsa.core.ClusterLevel.FIRST;
import static dev.balsa.core.ClusterLevel.TEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.ConfigurationAt;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.Recovered;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.LogSettings;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.StagedDirectory;
import dev.balsa.log.segments.SegmentedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up a log whose second entry raises the level, and whose third changes the members. */
class BackupLevelTest {
  private static final LogSettings SMALL = LogSettings.DEFAULT.withSizes(1 << 16, 1 << 12);
  private static final Configuration FORMER = new Configuration(List.of(7L)).withLevel(TEST);
  private static final List<Configuration.Address> VOTERS =
      List.of(new Configuration.Address(1, "a:1"));
  private static final Configuration RESTORED =
      new Configuration(List.of(1L), List.of(), List.of(), List.of(), VOTERS, TEST);

  @TempDir Path root;
  private DataDirectory directory;
  private SegmentedLog log;

  @BeforeEach
  void open() throws IOException {
    directory = DataDirectory.open(root.resolve("data"), 1, 7, Bootstrap.of(1, List.of(7L)), TEST);
    log = directory.openLog(SMALL);
    log.append(
        new HardState(1, 7),
        List.of(
            new Entry(1, 1, EntryKind.NO_OP, Bytes.EMPTY),
            Entry.of(2, 1, FORMER),
            Entry.of(3, 1, new Configuration(List.of(7L, 8L)).withLevel(TEST))));
    log.sync();
  }

  @AfterEach
  void close() throws IOException {
    log.close();
    directory.close();
  }

  @Test
  void restoreRaisesTheLevelAtTheSameIndex() throws IOException {
    assertThat(restore(3, TEST).configurations())
        .containsExactly(new ConfigurationAt(2, RESTORED), new ConfigurationAt(3, RESTORED));
  }

  @Test
  void restoreToAnIndexBeforeTheRaiseHasTheFormerLevel() throws IOException {
    assertThat(restore(1, FIRST).configurations()).isEmpty();
  }

  @Test
  void restoreKeepsTheLevelOfTheSnapshot() throws IOException {
    directory.raiseLevel(TEST);
    TestSnapshots.write(log, new SnapshotMeta(2, 1, FORMER), "state");
    Recovered restored = restore(3, TEST);
    assertThat(restored.snapshot()).isEqualTo(new SnapshotMeta(2, 1, RESTORED));
    assertThat(restored.configurations()).containsExactly(new ConfigurationAt(3, RESTORED));
  }

  @Test
  void olderBuildNeitherCreatesNorOpensTheBackup() throws IOException {
    assertThatThrownBy(() -> backup(FIRST)).isInstanceOf(UnsupportedFormatException.class);
    Path backup = backup(TEST).directory();
    assertThatThrownBy(() -> LogBackup.open(backup, FIRST))
        .isInstanceOf(UnsupportedFormatException.class)
        .hasMessageContaining("is at cluster level 127, but this build supports levels up to 1");
  }

  @Test
  void truncatedRaiseDoesNotCount() throws IOException {
    log.append(new HardState(2, 7), List.of(new Entry(2, 2, EntryKind.NO_OP, Bytes.EMPTY)));
    log.sync();
    assertThat(LogBackup.open(backup(TEST).directory(), FIRST).level()).isEqualTo(FIRST);
  }

  @Test
  void manifestCannotLowerTheLevel() throws IOException {
    Path backup = backup(TEST).directory();
    Path manifest = backup.resolve(StagedDirectory.MANIFEST);
    Files.writeString(manifest, Files.readString(manifest).replace("level=127", "level=1"));
    assertThatThrownBy(() -> LogBackup.open(backup, FIRST))
        .hasMessageContaining("the cluster level is 127 instead of 1");
  }

  private LogBackup backup(int highestLevel) throws IOException {
    return LogBackup.create(directory.path(), root.resolve("backup"), Instant.EPOCH, highestLevel);
  }

  private Recovered restore(long toIndex, int expectedLevel) throws IOException {
    Path path = root.resolve("restored");
    LogBackup backup = LogBackup.open(backup(TEST).directory(), TEST);
    new NewMember(path, 1, 1, VOTERS, List.of(), SMALL).restore(backup, toIndex, List.of());
    try (DataDirectory data = DataDirectory.open(path, 1, 1, Bootstrap.JOINING, expectedLevel);
        SegmentedLog restored = data.openLog(SMALL)) {
      assertThat(data.level()).isEqualTo(expectedLevel);
      return restored.recovered();
    }
  }
}
