package dev.balsa.golden;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.kv.table.TableName;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.backup.LogBackup;
import dev.balsa.log.backup.NewMember;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.DataDirectoryException;
import dev.balsa.log.directory.FencedDirectory;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.log.directory.StagedDirectory;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.node.Build;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class FilesTest {
  private static final String LEVELS_AND_BUILDS = "dev.balsa.golden.GoldenFile#levelsAndBuilds";
  private static final Instant TIME = Instant.parse("2026-01-02T03:04:05Z");

  @TempDir Path directory;

  @ParameterizedTest
  @MethodSource(LEVELS_AND_BUILDS)
  void writesAndReadsADataDirectory(int level, Build build) throws IOException {
    GoldenFile golden = new GoldenFile(level, "directory");
    Directories.write(directory.resolve("new"), level, build, TableSettings.IN_MEMORY);
    golden.assertDescribes(directory.resolve("new"));
    assertRecovers(golden, build);
  }

  @ParameterizedTest
  @MethodSource(LEVELS_AND_BUILDS)
  void writesAndReadsTablesAndTheirBackup(int level, Build build) throws IOException {
    GoldenFile golden = new GoldenFile(level, "directory-with-tables");
    Directories.write(directory.resolve("new"), level, build, Directories.tables());
    golden.assertDescribes(directory.resolve("new"));
    for (TableName.Kind kind : TableName.Kind.values()) {
      assertThat(golden.read().keySet())
          .anyMatch(name -> name.contains(kind.name().toLowerCase(Locale.ROOT) + "-"));
    }
    assertRecovers(golden, build);

    Path backup = directory.resolve("backup");
    long id = LogBackup.create(directory.resolve("new"), backup, TIME, build.highestLevel()).id();
    Path manifest = backup.resolve(StagedDirectory.MANIFEST);
    Files.writeString(
        manifest, Files.readString(manifest).replace("id=" + id, "id=42").replace("\r", ""));
    new GoldenFile(level, "backup").assertDescribes(backup);
  }

  @ParameterizedTest
  @MethodSource(LEVELS_AND_BUILDS)
  void restoresABackup(int level, Build build) throws IOException {
    LogBackup backup =
        LogBackup.open(
            new GoldenFile(level, "backup").extractTo(directory.resolve("backup")),
            build.highestLevel());
    assertThat(backup.level()).isEqualTo(level);
    assertThat(backup.id()).isEqualTo(42);
    assertThat(backup.time()).isEqualTo(TIME);
    assertThat(backup.voterAddresses()).containsExactly(Directories.ADDRESS);
    MemberConfig cluster = MemberConfig.at(Directories.ADDRESS);
    Path restored = directory.resolve("restored");
    new NewMember(
            restored,
            cluster.clusterId(),
            1,
            Directories.configuration(level).addresses(),
            List.of(),
            Directories.SETTINGS)
        .restore(backup, backup.lastIndex(), List.of());
    try (DataDirectory data = Directories.open(restored, build);
        SegmentedLog log = data.openLog(Directories.SETTINGS)) {
      new GoldenFile(level, "state")
          .assertContainsExactly(Directories.recover(log, level, backup.lastIndex()));
    }
  }

  @ParameterizedTest
  @MethodSource(LEVELS_AND_BUILDS)
  void aFencedDirectoryStaysFenced(int level, Build build) throws IOException {
    for (FencedDirectory.Cause cause : FencedDirectory.Cause.values()) {
      try (DataDirectory data = Directories.open(directory.resolve("new/" + cause), build)) {
        data.fence(new FencedDirectory(cause, 2));
      }
    }
    GoldenFile golden = new GoldenFile(level, "fenced-directories");
    golden.assertDescribes(directory.resolve("new"));
    Path old = golden.extractTo(directory.resolve("old"));
    for (FencedDirectory.Cause cause : FencedDirectory.Cause.values()) {
      assertThatThrownBy(() -> Directories.open(old.resolve(cause.name()), build))
          .isInstanceOfSatisfying(
              DataDirectoryException.class,
              thrown ->
                  assertThat(thrown.problem())
                      .isEqualTo(
                          new DataDirectoryException.Problem.Fenced(
                              new FencedDirectory(cause, 2))));
    }
  }

  private void assertRecovers(GoldenFile golden, Build build) throws IOException {
    int level = golden.level();
    Entry last = Replica.log(level).entries.getLast();
    try (DataDirectory data = Directories.open(golden.extractTo(directory.resolve("old")), build);
        SegmentedLog log = data.openLog(Directories.SETTINGS)) {
      assertThat(data.level()).isEqualTo(level);
      assertThat(data.identity().bootCounter()).isEqualTo(2);
      assertThat(data.startedWith()).isEqualTo(Directories.configuration(level).addresses());
      assertThat(data.knownPeers()).containsExactly(new KnownPeer(2, 3, 4, 5));
      assertThat(log.recovered().hardState()).isEqualTo(new HardState(last.term(), 1));
      assertThat(log.lastIndex()).isEqualTo(last.index());
      new GoldenFile(level, "state")
          .assertContainsExactly(Directories.recover(log, level, last.index()));
    }
  }
}
