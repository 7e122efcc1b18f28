package dev.balsa.log.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.DataDirectoryException.Problem;
import dev.balsa.log.segments.SegmentedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryArchiveTest {
  private static final long CLUSTER = 7;

  @TempDir Path temp;

  private Identity begin(Path directory) throws IOException {
    try (DataDirectory data =
        DataDirectory.open(directory, CLUSTER, 3, Bootstrap.of(CLUSTER, List.of(3L)))) {
      try (SegmentedLog log = data.openLog(LogSettings.DEFAULT)) {
        log.append(
            new HardState(1, 3), List.of(new Entry(1, 1, EntryKind.COMMAND, Bytes.utf8("x"))));
        log.sync();
      }
      return data.identity();
    }
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> String.valueOf(file.getFileName())).sorted().toList();
    }
  }

  @Test
  void archivesFilesAndAssignsReplacementId() throws IOException {
    Path directory = temp.resolve("data");
    Identity former = begin(directory);
    List<String> kept = names(directory);
    assertThat(kept).contains("identity.a", "identity.b", "0000000001.segment");

    assertThat(DataDirectory.setAside(directory)).isEqualTo(directory.resolve("lost-1"));
    assertThat(names(directory)).containsExactly("lock", "lost-1", "successor");
    assertThat(names(directory.resolve("lost-1")))
        .containsExactlyElementsOf(
            kept.stream().filter(name -> !name.matches("lock|reserve")).toList());

    Identity successor = begin(directory);
    assertThat(MemberId.isSuccessor(successor.memberId())).isTrue();
    assertThat(MemberId.number(successor.memberId())).isEqualTo(3);
    assertThat(successor.directoryId()).isNotEqualTo(former.directoryId());
    Identity again = reopen(directory);
    assertThat(again.memberId()).isEqualTo(successor.memberId());

    assertThat(DataDirectory.setAside(directory)).isEqualTo(directory.resolve("lost-2"));
    assertThat(begin(directory).memberId()).isNotIn(3L, successor.memberId());
  }

  @Test
  void neitherMovesNorDeletesFilesOfOthers() throws IOException {
    Path directory = temp.resolve("data");
    Files.createDirectories(directory.resolve("lost+found"));
    List<String> files =
        List.of("notes.txt", "snapshot-of-monday.new", "snapshot-" + "x".repeat(33) + ".snap");
    for (String name : files) {
      Files.writeString(directory.resolve(name), "not Balsa's");
    }
    begin(directory);
    DataDirectory.setAside(directory);
    begin(directory);
    assertThat(names(directory)).contains("lost+found").containsAll(files);
  }

  private static Identity reopen(Path directory) throws IOException {
    try (DataDirectory data =
        DataDirectory.open(directory, CLUSTER, 3, Bootstrap.of(CLUSTER, List.of(3L)))) {
      return data.identity();
    }
  }

  @Test
  void replacementStoresAliases() throws IOException {
    Path directory = temp.resolve("data");
    reopen(directory);
    DataDirectory.setAside(directory);
    Bootstrap bootstrap = Bootstrap.of(CLUSTER, List.of(3L)).withAliases(List.of(-9L));
    DataDirectory.open(directory, CLUSTER, 3, bootstrap).close();
    try (DataDirectory data = DataDirectory.open(directory, CLUSTER, 3, Bootstrap.JOINING)) {
      assertThat(data.bootstrap()).isEqualTo(Bootstrap.JOINING.withAliases(List.of(-9L)));
    }
  }

  @Test
  void neitherArchivesNorConvertsLockedDirectory() throws IOException {
    Path directory = temp.resolve("data");
    try (DataDirectory data =
        DataDirectory.open(directory, CLUSTER, 3, Bootstrap.of(CLUSTER, List.of(3L)))) {
      assertThatExceptionOfType(DataDirectoryException.class)
          .isThrownBy(() -> DataDirectory.setAside(directory))
          .satisfies(e -> assertThat(e.problem()).isInstanceOf(Problem.Locked.class));
      assertThatExceptionOfType(DataDirectoryException.class)
          .isThrownBy(() -> new DirectoryConversion(directory).convert(target -> {}))
          .satisfies(e -> assertThat(e.problem()).isInstanceOf(Problem.Locked.class));
      assertThat(data.identity().memberId()).isEqualTo(3);
    }
    assertThat(names(directory)).contains("identity.a").doesNotContain("successor");
  }

  @Test
  void stillRejectsWrongMemberNumber() throws IOException {
    Path directory = temp.resolve("data");
    begin(directory);
    DataDirectory.setAside(directory);
    begin(directory);
    assertThatExceptionOfType(DataDirectoryException.class)
        .isThrownBy(() -> DataDirectory.open(directory, CLUSTER, 4, Bootstrap.JOINING))
        .satisfies(e -> assertThat(e.problem()).isInstanceOf(Problem.WrongMember.class));
  }
}
