package dev.balsa.cli.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.balsa.cli.Run;
import dev.balsa.cli.output.Failure;
import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.ConfigurationCodec;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.kv.Store;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotHeader;
import dev.balsa.log.snapshots.SnapshotWriter;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.server.ExitCode;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that data written by another version is never treated as corrupt. */
class UnsupportedFormatTest {
  private static final int EXIT_CODE = 16;

  @TempDir Path temp;
  private Path data;
  private MemberConfig cluster;

  @BeforeEach
  void createDirectory() throws IOException {
    data = temp.resolve("data");
    cluster =
        MemberConfig.at("127.0.0.1:" + Ports.reserve(), "127.0.0.1:" + Ports.reserve())
            .directory(data)
            .rejoining();
    try (DataDirectory directory =
            DataDirectory.open(data, cluster.clusterId(), 1, cluster.bootstrap());
        SegmentedLog log = directory.openLog(cluster.memberSettings().log())) {
      log.append(new HardState(1, 1), List.of(new Entry(1, 1, EntryKind.NO_OP, Bytes.EMPTY)));
      log.sync();
      SnapshotMeta meta = new SnapshotMeta(1, 1, new Configuration(List.of(1L, 2L)));
      try (SnapshotWriter writer = log.snapshots().create(meta, false, FileList.EMPTY)) {
        writer.commit();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"identity.a", "identity.b", ".segment", ".snap", ".files"})
  @SystemTest
  void everyCommandRejectsANewerFileAndChangesNothing(String suffix) throws IOException {
    setNewerVersion(data, suffix);
    Map<Path, Integer> before = hashes();

    Throwable thrown = catchThrowable(() -> cluster.start(1).close());
    String found = suffix.startsWith("identity") ? " is at cluster level 99" : " has format 99";
    assertThat(thrown).hasMessageContaining(suffix + found);
    assertThat(Failure.of(thrown).code().number()).isEqualTo(EXIT_CODE);
    assertRejected("log", "verify", data.toString());
    assertRejected("log", "cat", data.toString());
    assertRejected("backup", temp.resolve("backup").toString(), "--data-dir=" + data);
    assertRejected("recover", "--id=1", "--as=other", "--yes", "--data-dir=" + data);
    assertThat(hashes()).isEqualTo(before);
  }

  @Test
  void rejectsSnapshotWithNewerConfiguration() throws IOException {
    Path file = data.resolve(SnapshotHeader.fileName(1, 1));
    byte[] bytes = Files.readAllBytes(file);
    bytes[SnapshotHeader.CONFIGURATION] = (byte) 199;
    Files.write(file, bytes);
    assertRejected("log", "verify", data.toString());
  }

  @Test
  void logWithNewerConfigurationIsNotSetAside() throws IOException {
    // Entry rejects such a payload, so it is changed after the check.
    byte[] payload = ConfigurationCodec.encode(new Configuration(List.of(1L))).toArray();
    Entry entry = new Entry(2, 1, EntryKind.CONFIGURATION, Bytes.wrap(payload));
    payload[0] = (byte) 199;
    try (DataDirectory directory =
            DataDirectory.open(data, cluster.clusterId(), 1, cluster.bootstrap());
        SegmentedLog log = directory.openLog(cluster.memberSettings().log())) {
      log.append(null, List.of(entry));
      log.sync();
    }
    Throwable thrown = catchThrowable(() -> cluster.start(1).close());
    assertThat(thrown).hasMessageContaining("configuration format 199");
    assertThat(Failure.of(thrown).code().number()).isEqualTo(EXIT_CODE);
    assertThat(data.resolve("lost-1")).doesNotExist();
    assertRejected("log", "verify", data.toString());
    assertRejected("backup", temp.resolve("backup").toString(), "--data-dir=" + data);
    assertRejected("recover", "--id=1", "--as=other", "--yes", "--data-dir=" + data);
  }

  @Test
  void newerBackupIsNotRestored() throws IOException {
    Path backup = temp.resolve("backup");
    assertThat(Run.of("backup", backup.toString(), "--data-dir=" + data).code()).isZero();
    Path manifest = backup.resolve("backup.properties");
    String text = Files.readString(manifest);
    Files.writeString(manifest, text.replace("format=1", "format=99"));
    assertRejected("restore", backup.toString(), "--data-dir=" + temp.resolve("new"));
    Files.writeString(manifest, text.replace("level=1", "level=99"));
    assertRejected("restore", backup.toString(), "--data-dir=" + temp.resolve("new"));
    Files.writeString(manifest, text);
    setNewerVersion(backup, ".segment");
    assertRejected("restore", backup.toString(), "--data-dir=" + temp.resolve("new"));
  }

  @Test
  void newerCommandOrSnapshotStopsMemberWithSameExitCode() {
    Entry command = new Entry(1, 1, EntryKind.COMMAND, Bytes.utf8("c"));
    ByteArrayInputStream snapshot = new ByteArrayInputStream(Bytes.utf8("balsakvc").toArray());
    assertThat(
            List.of(
                catchThrowable(() -> new Store().apply(command)),
                catchThrowable(() -> new Store().restore(snapshot))))
        .extracting(thrown -> ExitCode.stopped(new IllegalStateException(thrown)).number())
        .containsOnly(EXIT_CODE);
  }

  private static void assertRejected(String... line) {
    Run run = Run.of(line);
    assertThat(run.err())
        .as(line[0])
        .containsPattern("(format|cluster level) 1?99")
        .contains("version");
    assertThat(run.code()).isEqualTo(EXIT_CODE);
  }

  /** Leaves the checksum as it is, because another version may compute it differently. */
  private static void setNewerVersion(Path directory, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      Path file = files.filter(each -> each.toString().endsWith(suffix)).findFirst().orElseThrow();
      Files.write(file, ByteBuffer.wrap(Files.readAllBytes(file)).putInt(12, 99).array());
    }
  }

  private Map<Path, Integer> hashes() throws IOException {
    Map<Path, Integer> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(temp)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }
}
