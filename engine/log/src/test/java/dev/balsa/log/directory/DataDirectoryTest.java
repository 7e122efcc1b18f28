package dev.balsa.log.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.balsa.core.ClusterLevel;
import dev.balsa.core.HardState;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.directory.DataDirectoryException.Problem;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.segments.State;
import dev.balsa.log.segments.Workload;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
  private static final long CLUSTER = 0xc1;
  private static final long MEMBER = 3;
  private static final Bootstrap BOOTSTRAP = Bootstrap.of(CLUSTER, List.of(MEMBER));

  @TempDir Path temporary;

  @Test
  void newDirectoryIsOwnerOnly() throws IOException {
    Path directory = temporary.resolve("a/b/c");
    try (DataDirectory data = open(directory)) {
      assertThat(data.identity())
          .isEqualTo(new Identity(CLUSTER, MEMBER, 42, 1, List.of(43L), BOOTSTRAP.id()));
      data.openLog(Workload.SETTINGS).close();
    }
    assertThat(permissions(directory)).isEqualTo("rwx------");
    try (var files = Files.list(directory)) {
      assertThat(files)
          .hasSize(5)
          .allSatisfy(file -> assertThat(permissions(file)).isEqualTo("rw-------"));
    }
  }

  @Test
  void eachStartIncrementsOnlyBootCounter() throws IOException {
    for (int start = 1; start <= 5; start++) {
      try (DataDirectory data = open(temporary)) {
        assertThat(data.identity())
            .isEqualTo(
                new Identity(
                    CLUSTER, MEMBER, 42, start, Collections.nCopies(start, 43L), BOOTSTRAP.id()));
      }
    }
  }

  @Test
  void twoDirectoriesGetDifferentIds() throws IOException {
    try (DataDirectory a = DataDirectory.open(temporary.resolve("a"), CLUSTER, MEMBER, BOOTSTRAP);
        DataDirectory b = DataDirectory.open(temporary.resolve("b"), CLUSTER, MEMBER, BOOTSTRAP)) {
      assertThat(a.identity().directoryId()).isNotEqualTo(b.identity().directoryId());
    }
  }

  @Test
  void secondOpenInSameProcessReportsLockHolder() throws IOException {
    try (DataDirectory data = open(temporary)) {
      assertThat(data.identity().bootCounter()).isEqualTo(1);
      for (int i = 0; i < 2; i++) {
        DataDirectoryException rejection = rejection(temporary);
        assertThat(rejection.problem())
            .isInstanceOfSatisfying(
                Problem.Locked.class,
                locked -> assertThat(locked.pid()).isEqualTo(ProcessHandle.current().pid()));
        assertThat(rejection)
            .hasMessageContaining("in use by process " + ProcessHandle.current().pid())
            .hasMessageContaining("Stop that process first");
      }
    }
    try (DataDirectory data = open(temporary)) {
      assertThat(data.identity().bootCounter()).isEqualTo(2);
    }
  }

  /**
   * The operating system releases the lock on exit, and another process can read the holder's PID.
   */
  @Test
  @SystemTest
  void secondProcessReportsLockHolder() throws Exception {
    try (DataDirectory data = open(temporary)) {
      assertThat(data.identity().bootCounter()).isEqualTo(1);
      // A rejected attempt in this process must not release the lock.
      assertThat(rejection(temporary).problem()).isInstanceOf(Problem.Locked.class);
      assertThat(openElsewhere())
          .contains("in use by process " + ProcessHandle.current().pid() + ", started ");
    }
    assertThat(openElsewhere()).contains("opened");
    try (DataDirectory data = open(temporary)) {
      assertThat(data.identity().bootCounter()).isEqualTo(3);
    }
  }

  @Test
  void rejectsWrongClusterOrMember() throws IOException {
    open(temporary).close();
    DataDirectoryException cluster =
        catchThrowableOfType(
            DataDirectoryException.class,
            () -> DataDirectory.open(temporary, 0xc2, MEMBER, BOOTSTRAP));
    assertThat(cluster.problem()).isEqualTo(new Problem.WrongCluster(0xc2, CLUSTER));
    assertThat(cluster)
        .hasMessageContaining("belongs to cluster 00000000000000c1")
        .hasMessageContaining("configured for cluster 00000000000000c2");
    DataDirectoryException member =
        catchThrowableOfType(
            DataDirectoryException.class,
            () -> DataDirectory.open(temporary, CLUSTER, 4, BOOTSTRAP));
    assertThat(member.problem()).isEqualTo(new Problem.WrongMember(4, MEMBER));
    assertThat(member).hasMessageContaining("belongs to member 3, but this is member 4");
    try (DataDirectory data = open(temporary)) {
      assertThat(data.identity().bootCounter()).isEqualTo(2);
    }
  }

  @Test
  void rejectsLogWithoutIdentity() throws IOException {
    try (DataDirectory data = open(temporary)) {
      data.openLog(Workload.SETTINGS).close();
    }
    Files.delete(temporary.resolve("identity.a"));
    Files.delete(temporary.resolve("identity.b"));
    assertThat(rejection(temporary).problem())
        .isEqualTo(new Problem.IdentityMissing("0000000001.segment"));
  }

  /** Rule D4: a member that has voted never restarts with term 0. */
  @Test
  void rejectsIdentityWithoutLog() throws IOException {
    try (DataDirectory data = open(temporary);
        SegmentedLog log = data.openLog(Workload.SETTINGS)) {
      log.append(new HardState(19, 2), List.of());
      log.sync();
    }
    Files.delete(temporary.resolve("0000000001.segment"));
    DataDirectoryException rejection = rejection(temporary);
    assertThat(rejection.problem()).isEqualTo(new Problem.LogMissing());
    assertThat(rejection)
        .hasMessageContaining("has lost its log")
        .hasMessageContaining("as a new member");
  }

  @Test
  void rejectsLogOfAnotherDirectory() throws IOException {
    Path other = temporary.resolve("other");
    try (DataDirectory data =
        DataDirectory.open(
            other, CLUSTER, MEMBER, BOOTSTRAP, ClusterLevel.LATEST, false, () -> 43)) {
      data.openLog(Workload.SETTINGS).close();
    }
    Path ours = temporary.resolve("ours");
    try (DataDirectory data = open(ours)) {
      Files.copy(other.resolve("0000000001.segment"), ours.resolve("0000000001.segment"));
      assertThatThrownBy(() -> data.openLog(Workload.SETTINGS))
          .isInstanceOf(CorruptLogException.class)
          .hasMessageContaining("written by data directory 000000000000002b");
    }
  }

  @Test
  void rejectsUnwritablePath() throws IOException {
    Path file = Files.createFile(temporary.resolve("file"));
    assertThat(rejection(file).problem()).isInstanceOf(Problem.NotWritable.class);
    assertThat(rejection(file.resolve("below")).problem()).isInstanceOf(Problem.NotWritable.class);
    assertThat(rejection(file)).hasMessageContaining("permissions");
  }

  @Test
  void logSurvivesReopen() throws IOException {
    Workload workload = Workload.on(5, false);
    for (int start = 0; start < 4; start++) {
      try (DataDirectory data = open(temporary);
          SegmentedLog log = data.openLog(Workload.SETTINGS)) {
        assertThat(State.of(log)).isEqualTo(workload.acked());
        for (int i = 0; i < 10; i++) {
          workload.step(log);
        }
        assertThat(LogScanner.of(temporary).verify().lastIndex()).isEqualTo(log.durableIndex());
      }
    }
  }

  /** The entry point of the process that {@link #openElsewhere} starts. */
  public static void main(String[] arguments) {
    try (DataDirectory data = open(Path.of(arguments[0]))) {
      System.out.println("opened " + data.identity());
    } catch (IOException e) {
      System.out.println(e.getMessage());
    }
  }

  private String openElsewhere() throws Exception {
    Path output = temporary.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                DataDirectoryTest.class.getName(),
                temporary.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    Await.result(process.onExit());
    return Files.readString(output);
  }

  private static DataDirectory open(Path directory) throws DataDirectoryException {
    return DataDirectory.open(
        directory, CLUSTER, MEMBER, BOOTSTRAP, ClusterLevel.LATEST, false, () -> 42);
  }

  private static DataDirectoryException rejection(Path directory) {
    return catchThrowableOfType(DataDirectoryException.class, () -> open(directory).close());
  }

  private static String permissions(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }
}
