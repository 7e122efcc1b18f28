package dev.balsa.log.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Configuration;
import dev.balsa.core.Configuration.Address;
import dev.balsa.core.Recovered;
import dev.balsa.log.directory.DataDirectoryException.Problem;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.segments.Workload;
import dev.balsa.testing.FaultsTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryLookTest {
  private static final Bootstrap BOOTSTRAP = Bootstrap.of(7, List.of(1L, 2L, 3L));

  @TempDir Path directory;

  private static DirectorySummary look(Path directory) throws IOException {
    return DirectorySummary.at(directory, 7, 1, ClusterLevel.LATEST);
  }

  private static Problem rejection(Path directory) {
    return catchThrowableOfType(DataDirectoryException.class, () -> look(directory)).problem();
  }

  private static Map<String, String> files(Path directory) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.list(directory)) {
      for (Path file : all.toList()) {
        files.put(
            file.toString(),
            Files.getLastModifiedTime(file)
                + " "
                + new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1));
      }
    }
    return files;
  }

  /** The summary matches recovery after any sequence of truncations, compactions, and resets. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  @FaultsTest
  void matchesRecoveryWithoutModifyingFiles(long seed) throws IOException {
    Workload workload = Workload.on(seed, true);
    for (int start = 0; start < 4; start++) {
      try (DataDirectory data = DataDirectory.open(directory, 7, 1, BOOTSTRAP);
          SegmentedLog log = data.openLog(Workload.SETTINGS)) {
        for (int i = 0; i < 6; i++) {
          workload.step(log);
        }
      }
      Map<String, String> before = files(directory);
      DirectorySummary look = look(directory);
      assertThat(files(directory)).isEqualTo(before);
      assertThat(look.identity().bootCounter()).isEqualTo(2L * start + 1);
      try (DataDirectory data = DataDirectory.open(directory, 7, 1, BOOTSTRAP);
          SegmentedLog log = data.openLog(Workload.SETTINGS)) {
        Recovered recovered = log.recovered();
        assertThat(look.lastIndex()).isEqualTo(recovered.lastIndex());
        assertThat(look.lastTerm())
            .isEqualTo(
                recovered.terms().isEmpty()
                    ? recovered.start().term()
                    : recovered.terms().getLast().term());
        assertThat(look.hardState()).isEqualTo(recovered.hardState());
        assertThat(look.snapshot()).isEqualTo(recovered.snapshot());
        List<Configuration> known = new ArrayList<>();
        known.add(
            recovered.snapshot() == null
                ? new Configuration(BOOTSTRAP.voters())
                : recovered.snapshot().configuration());
        recovered.configurations().stream()
            .filter(
                each -> recovered.snapshot() == null || each.index() > recovered.snapshot().index())
            .forEach(each -> known.add(each.configuration()));
        assertThat(look.members()).isEqualTo(known.getLast());
      }
    }
  }

  @Test
  void rejectsUnusedDirectoryWithoutCreatingFiles() throws IOException {
    assertThat(rejection(directory)).isEqualTo(new Problem.Empty());
    assertThat(files(directory)).isEmpty();
    assertThat(rejection(directory.resolve("none"))).isEqualTo(new Problem.Empty());
    assertThat(directory.resolve("none")).doesNotExist();
  }

  @Test
  void rejectsLockedDirectoryAndWrongMember() throws IOException {
    try (DataDirectory data = DataDirectory.open(directory, 7, 1, BOOTSTRAP)) {
      data.openLog(Workload.SETTINGS).close();
      assertThat(rejection(directory)).isInstanceOf(Problem.Locked.class);
    }
    assertThat(
            catchThrowableOfType(
                    DataDirectoryException.class,
                    () -> DirectorySummary.at(directory, 7, 2, ClusterLevel.LATEST))
                .problem())
        .isEqualTo(new Problem.WrongMember(2, 1));
  }

  @Test
  void addressesFallBackToLastStartSettings() throws IOException {
    try (DataDirectory data = DataDirectory.open(directory, 7, 1, BOOTSTRAP)) {
      data.openLog(Workload.SETTINGS).close();
      data.startedWith(List.of(new Address(1, "ä:1"), new Address(2, "b:2")));
    }
    assertThat(look(directory).address(1)).isEqualTo("ä:1");
    assertThat(look(directory).address(2)).isEqualTo("b:2");
    assertThat(look(directory).address(3)).isEmpty();
  }

  @Test
  void largestMemberListFits() throws IOException {
    List<Address> all = new ArrayList<>();
    for (long member = 1; member <= Configuration.VOTERS_MAX; member++) {
      all.add(new Address(member, "x".repeat(Configuration.ADDRESS_BYTES_MAX)));
    }
    List<Long> voters = all.stream().map(Address::member).toList();
    for (int start = 1; start <= Identity.INCARNATIONS_MAX; start++) {
      DataDirectory.open(directory, 7, 1, Bootstrap.of(7, voters)).close();
    }
    try (DataDirectory data = DataDirectory.open(directory, 7, 1, BOOTSTRAP)) {
      data.startedWith(all);
      data.storeKnownPeers(
          LongStream.rangeClosed(2, KnownPeer.MAX + 1)
              .mapToObj(member -> new KnownPeer(member, member, 1, 1))
              .toList());
    }
    try (DataDirectory data = DataDirectory.open(directory, 7, 1, BOOTSTRAP)) {
      assertThat(data.startedWith()).isEqualTo(all);
      assertThat(data.knownPeers()).hasSize(KnownPeer.MAX);
      assertThat(data.bootstrap().voters()).isEqualTo(voters);
    }
  }
}
