package dev.balsa.golden;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.kv.table.TableName;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.backup.LogBackup;
import dev.balsa.log.backup.NewMember;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.DataDirectoryException;
import dev.balsa.log.directory.FencedDirectory;
import dev.balsa.log.directory.FixedIds;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.log.directory.StagedDirectory;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.log.statefiles.IncomingFiles;
import dev.balsa.log.statefiles.ListedFile;
import dev.balsa.node.Build;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.zip.CRC32C;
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

  @ParameterizedTest
  @MethodSource(LEVELS_AND_BUILDS)
  void aReplacementKeepsItsIdAndTheIdsOfEtcd(int level, Build build) throws IOException {
    Bootstrap bootstrap = new Bootstrap(7, List.of(1L, 2L), List.of(0xe7cd1L, 0xe7cd2L));
    Path written = directory.resolve("new");
    FixedIds.open(written, 6, bootstrap, build).close();
    DataDirectory.setAside(written);
    long id;
    try (DataDirectory data = FixedIds.open(written, 6, bootstrap, build)) {
      id = data.identity().memberId();
    }
    GoldenFile golden = new GoldenFile(level, "replaced-directory");
    golden.assertDescribes(written);
    Path old = golden.extractTo(directory.resolve("old"));
    try (DataDirectory data = FixedIds.open(old, 6, Bootstrap.JOINING, build)) {
      assertThat(data.identity().memberId()).isEqualTo(id).isNotEqualTo(1);
      assertThat(data.bootstrap().aliases()).isEqualTo(bootstrap.aliases());
      data.joined(7);
      assertThat(data.deleteReplacedData()).hasSize(1);
    }
  }

  @ParameterizedTest
  @MethodSource(LEVELS_AND_BUILDS)
  void anInterruptedTransferKeepsTheFilesThatHaveArrived(int level, Build build)
      throws IOException {
    byte[] content = {1, 2, 3};
    CRC32C checksum = new CRC32C();
    checksum.update(content);
    ListedFile arrived = new ListedFile("arrived", content.length, (int) checksum.getValue());
    ListedFile missing = new ListedFile("missing", 4, 5);
    FileList offered = new FileList(List.of(arrived, missing));
    SnapshotMeta meta = new SnapshotMeta(9, 2, Directories.configuration(level));
    try (DataDirectory data = Directories.open(directory.resolve("new"), build);
        SegmentedLog log = data.openLog(Directories.SETTINGS)) {
      IncomingFiles incoming = log.snapshots().files().incoming();
      incoming.select(meta, FileList.EMPTY, offered, (own, theirs) -> theirs);
      incoming.write(arrived, content, 0, content.length);
    }
    GoldenFile golden = new GoldenFile(level, "interrupted-transfer");
    golden.assertDescribes(directory.resolve("new"));
    try (DataDirectory data = Directories.open(golden.extractTo(directory.resolve("old")), build);
        SegmentedLog log = data.openLog(Directories.SETTINGS)) {
      IncomingFiles incoming = log.snapshots().files().incoming();
      assertThat(incoming.select(meta, FileList.EMPTY, offered, (own, theirs) -> theirs).missing())
          .isEqualTo(new FileList(List.of(missing)));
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
